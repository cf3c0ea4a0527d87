package io.davit.controller.state.migration;

/** Thrown when a state is in a form that no release wrote. The message names the document. */
public final class UnknownFormatException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    UnknownFormatException(String message) {
        super(message);
    }
}
