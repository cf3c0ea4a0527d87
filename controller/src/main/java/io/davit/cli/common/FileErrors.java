package io.davit.cli.common;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** What is wrong with a file, in words: of these exceptions the JDK's message is only its name. */
public final class FileErrors {

    private FileErrors() {}

    public static String of(IOException e) {
        return switch (e) {
            case NoSuchFileException none -> none.getFile() + " does not exist";
            case AccessDeniedException denied ->
                    denied.getFile() + " is not accessible: permission denied";
            default -> String.valueOf(e.getMessage());
        };
    }
}
