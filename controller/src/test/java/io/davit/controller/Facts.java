package io.davit.controller;

import io.davit.controller.model.observed.HostFacts;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;

/** Facts of a host that differ from others in what is named. */
public final class Facts {

    private Facts() {}

    /**
     * @param others by the names of components
     * @throws IllegalArgumentException if there is no such component
     */
    public static HostFacts with(HostFacts facts, Map<String, Object> others) {
        var left = new TreeMap<>(others);
        var values = new ArrayList<Object>();
        try {
            for (RecordComponent component : HostFacts.class.getRecordComponents()) {
                Object other = left.remove(component.getName());
                values.add(other == null ? component.getAccessor().invoke(facts) : other);
            }
            if (!left.isEmpty()) {
                throw new IllegalArgumentException("facts have no " + left.keySet());
            }
            Constructor<?> made = HostFacts.class.getDeclaredConstructors()[0];
            return (HostFacts) made.newInstance(values.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
