package io.davit.controller.model.spec;

/** Text in a spec: either written there, or a reference to a secret on the controller. */
public sealed interface SpecValue {

    record Text(String text) implements SpecValue {
        @Override
        public String toString() {
            return text;
        }
    }

    /** Written as {@code {secret: NAME}}. {@code davit secret set} stores the value. */
    record SecretReference(String name) implements SpecValue {
        @Override
        public String toString() {
            return "{secret: " + name + "}";
        }
    }
}
