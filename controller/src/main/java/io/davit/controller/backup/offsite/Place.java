package io.davit.controller.backup.offsite;

import io.davit.controller.state.files.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;

/**
 * Where copies lie: files by name, which are whole or not there. It may be away at any time, for
 * any time; it prints as people call it.
 */
public interface Place {

    /**
     * The names of all that lies there, also of what is not ours.
     *
     * @throws IOException if it is away, or not what it should be
     */
    Set<String> names() throws IOException;

    /**
     * Writes a new file.
     *
     * @param atLeast bytes that it will have
     */
    void write(String name, long atLeast, NewFile.Writing content) throws IOException;

    /** Opens a file. */
    InputStream open(String name) throws IOException;

    /** Removes a file for good. */
    void remove(String name) throws IOException;
}
