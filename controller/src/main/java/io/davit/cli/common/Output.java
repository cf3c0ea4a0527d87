package io.davit.cli.common;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.davit.cli.view.Columns;
import io.davit.cli.view.SafeText;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Stream;

/** Shows answers: tables for people, JSON for programs. */
public final class Output {

    private final PrintWriter out;
    private final Format format;

    /** How answers are shown. */
    public enum Format {
        /** Tables and sentences. */
        text,
        /** Like text, with more columns in some tables. */
        wide,
        /** The answer's message in protobuf's JSON form. */
        json,
        /** The same data as YAML. */
        yaml
    }

    /** Writes to {@code out}. */
    public Output(PrintWriter out, Format format) {
        this.out = out;
        this.format = format;
    }

    /** Prints a JSON document as JSON or as YAML. */
    public void data(String json) {
        out.print(format == Format.yaml ? YamlText.of(json) : json.stripTrailing() + "\n");
        out.flush();
    }

    /** Returns whether tables should show their extra columns. */
    public boolean wide() {
        return format == Format.wide;
    }

    /** Shows the message as JSON or YAML if that was asked for, else does {@code text}. */
    public void show(Message message, Runnable text) {
        if (json()) {
            try {
                data(JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(message));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("cannot print the answer as JSON", e);
            }
        } else {
            text.run();
        }
        out.flush();
    }

    /** Whether answers are for programs. */
    public boolean json() {
        return format == Format.json || format == Format.yaml;
    }

    /** Returns true if nothing reads the output any more, as after {@code | head}. */
    public boolean isClosed() {
        return out.checkError() || System.out.checkError();
    }

    /** A line. */
    public void line(String text) {
        out.println(SafeText.of(text));
        out.flush();
    }

    /** A table with a head line; columns as wide as their widest cell. */
    public void table(List<String> head, List<List<String>> rows) {
        rows(Stream.concat(Stream.of(head), rows.stream()).toList());
    }

    /** Prints aligned rows without a heading. */
    public void rows(List<List<String>> rows) {
        var columns = new Columns("");
        rows.forEach(row -> columns.row(row.toArray(String[]::new)));
        out.print(SafeText.of(columns.toString()));
        out.flush();
    }
}
