package io.davit.cli.common;

import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that prints its answer in the format that {@code --output} selects. */
public abstract class OutputCommand implements Callable<Integer> {

    @Mixin protected OutputOptions output = new OutputOptions();

    /** Runs the command and returns its exit code. */
    protected abstract int run(Output out) throws Exception;

    @Override
    public final Integer call() throws Exception {
        return run(output.out());
    }
}
