package io.davit.agent.profile;

/** Own judgement of a slot's content; the last one before a service reads it. */
@FunctionalInterface
public interface Validator {

    /**
     * @throws IllegalArgumentException if the content must not be written, with the place and the
     *     value in the message
     */
    void validate(byte[] content);

    /** Returns whether this content is secret, in a slot that need not contain a secret. */
    default boolean findsSecret(byte[] content) {
        return false;
    }
}
