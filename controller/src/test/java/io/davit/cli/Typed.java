package io.davit.cli;

import java.io.PrintWriter;
import java.io.StringWriter;

/** The result of one command line, run in this process the way {@code main} runs it. */
record Typed(int exitCode, String out, String err) {

    /** Runs the words of a line that needs no quoting. */
    static Typed run(String line) {
        String[] words = line.split(" ");
        var out = new StringWriter();
        var err = new StringWriter();
        int exitCode =
                Davit.commandLine(words)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true))
                        .execute(words);
        return new Typed(exitCode, out.toString(), err.toString());
    }
}
