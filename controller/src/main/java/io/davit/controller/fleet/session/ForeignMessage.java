package io.davit.controller.fleet.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.davit.proto.agent.v1.WouldChange;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;

/**
 * What holds for any message of a host, whatever its type: how much it is, and what its text is.
 */
final class ForeignMessage {

    /** The one text that has several lines. */
    private static final FieldDescriptor DIFF =
            WouldChange.getDescriptor().findFieldByNumber(WouldChange.DIFF_FIELD_NUMBER);

    private static final FieldDescriptor ADDON_DIFF =
            io.davit.proto.agent.v1.AddonState.getDescriptor().findFieldByName("diff");

    private ForeignMessage() {}

    /**
     * The elements of all lists and maps in it, at any depth, and the fields that are not known
     * here: an empty one takes two bytes of a message, and far more of our memory.
     */
    static long elements(Message message) {
        long count = unknown(message.getUnknownFields());
        for (Object value : message.getAllFields().values()) {
            switch (value) {
                case Collection<?> list -> {
                    count += list.size();
                    for (Object element : list) {
                        count += element instanceof Message inner ? elements(inner) : 0;
                    }
                }
                case Message inner -> count += elements(inner);
                default -> {} // a single value
            }
        }
        return count;
    }

    private static long unknown(UnknownFieldSet fields) {
        long count = 0;
        for (UnknownFieldSet.Field field : fields.asMap().values()) {
            count += field.getVarintList().size();
            count += field.getFixed32List().size();
            count += field.getFixed64List().size();
            count += field.getLengthDelimitedList().size();
            for (UnknownFieldSet group : field.getGroupList()) {
                count += 1 + unknown(group);
            }
        }
        return count;
    }

    /** The same, and each text in it is one line that can be shown and logged as it is. */
    static Message inPlainLines(Message message) {
        var changed = new HashMap<FieldDescriptor, Object>();
        message.getAllFields()
                .forEach((field, value) -> {
                    Object plain = inPlainLines(field, value);
                    if (!plain.equals(value)) {
                        changed.put(field, plain);
                    }
                });
        if (changed.isEmpty()) {
            return message;
        }
        var plain = message.toBuilder();
        changed.forEach(plain::setField);
        return plain.build();
    }

    private static Object inPlainLines(FieldDescriptor field, Object value) {
        return switch (value) {
            case String text when field.equals(DIFF) || field.equals(ADDON_DIFF) ->
                    ForeignText.lines(text);
            case String text -> ForeignText.line(text);
            case Message inner -> inPlainLines(inner);
            case List<?> list -> list.stream().map(it -> inPlainLines(field, it)).toList();
            default -> value;
        };
    }
}
