package io.davit.cli.change;

import io.davit.cli.view.TerminalScreen;
import io.davit.controller.model.spec.DurationText;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that every command with a live picture has. */
public final class WatchOptions {

    @Option(
            names = "--no-color",
            description = "Disable colors. Setting $NO_COLOR has the same effect.")
    private boolean withoutColour;

    @Option(
            names = {"-v", "--verbose"},
            description =
                    "Print every step. The default is a live display on a terminal, and only the"
                            + " main steps when the output is not a terminal.")
    private boolean verbose;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = TimeoutConverter.class,
            description =
                    "Stop waiting after this time, such as 90s or 20m, and exit with code 3. The"
                        + " operation continues on the controller. By default there is no limit.")
    private @Nullable Duration timeout;

    /** Rejects an invalid duration while the command line is parsed, before an operation starts. */
    static final class TimeoutConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return DurationText.parse(text)
                    .orElseThrow(() ->
                            new TypeConversionException(
                                    "invalid duration \"%s\"; expected %s"
                                            .formatted(text, DurationText.EXPECTED)));
        }
    }

    boolean verbose() {
        return verbose;
    }

    public OperationFollower.Display display() {
        return new OperationFollower.Display(
                TerminalScreen.of(System.getenv(), !withoutColour),
                verbose,
                Optional.ofNullable(timeout).filter(Duration::isPositive));
    }
}
