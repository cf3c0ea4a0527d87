package io.davit.cli.spec;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.common.SizeLimit;
import io.davit.controller.model.spec.AddonFiles;
import io.davit.controller.model.spec.SpecReader;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The spec that a person names on the command line; {@code -} is standard input. */
public final class SpecFile {

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "The cluster spec, or - for standard input.")
    private String file = "";

    /** Returns the file's content as UTF-8. At most one byte past the limit is read. */
    public byte[] read() {
        try (var in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            return asUtf8(new SizeLimit(SpecReader.MAX_BYTES).read(in, "it"));
        } catch (SizeLimit.ExceededException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot read " + file + ": " + e.getMessage(),
                    "check that this file is a spec; run davit spec example to see one");
        } catch (NoSuchFileException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot read " + file + ": the file does not exist",
                    "check the path, or create a spec with davit spec example > cluster.yaml");
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.USAGE, "cannot read " + file + ": " + e.getMessage(), "");
        }
    }

    /** Returns the spec together with the files that its add-ons refer to. */
    public byte[] readComplete() {
        return withAddonFiles(read());
    }

    /**
     * Appends the files that the add-ons refer to. For standard input, paths start at the working
     * directory.
     */
    public byte[] withAddonFiles(byte[] yaml) {
        return AddonFiles.embed(yaml, this::addonFile);
    }

    private Optional<String> addonFile(String name) {
        Path path = Path.of(file).resolveSibling(name);
        try (var in = Files.newInputStream(path)) {
            return Optional.of(
                    new String(
                            asUtf8(new SizeLimit(SpecReader.MAX_BYTES).read(in, "it")),
                            StandardCharsets.UTF_8));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot read " + path + ": " + e.getMessage(),
                    "check valuesFile and manifestFile in the spec");
        }
    }

    /** Converts UTF-16, which Windows PowerShell writes. A spec starts with an ASCII character. */
    static byte[] asUtf8(byte[] bytes) {
        int start = bytes.length < 2 ? -1 : (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
        Charset charset;
        if (start == 0xFEFF || start == 0xFFFE || (start > 0 && bytes[0] == 0)) {
            charset = StandardCharsets.UTF_16;
        } else if (start > 0 && bytes[1] == 0) {
            charset = StandardCharsets.UTF_16LE;
        } else {
            return bytes;
        }
        return new String(bytes, charset).getBytes(StandardCharsets.UTF_8);
    }

    /** To be shown before line and column. */
    public String shown() {
        return file.equals("-") ? "standard input" : file;
    }

    /** As it was typed. */
    public String name() {
        return file;
    }
}
