package io.davit.cli.access;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Credential;
import io.davit.cli.client.ExitCode;
import io.davit.cli.client.Invocation;
import io.davit.cli.common.CommandGroup;
import io.davit.cli.common.Output;
import io.davit.common.AtomicFiles;
import io.davit.common.Csr;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.common.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** An operator's own credential, whose key never leaves their machine. */
@Command(
        name = "credential",
        description = {
            "Request and install your credential.",
            "An admin signs your request. Your private key stays on this machine."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {CredentialCommand.Request.class, CredentialCommand.Accept.class},
        footerHeading = "%nExamples:%n",
        footer = {"  davit credential request > bob.request", "  davit credential accept bob.crt"})
public final class CredentialCommand extends CommandGroup {

    private static final String REQUESTED = "requested.key";

    @Command(
            name = "request",
            description = {
                "Create a key and print a signing request.",
                "Send the request to an admin, who signs it with davit operators add. The request"
                        + " is not secret."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit credential request > bob.request"})
    static final class Request implements Callable<Integer> {

        @Spec private CommandSpec command = CommandSpec.create();

        @Override
        public Integer call() {
            Path folder = Credential.usualFolder();
            var pair = Keys.newP256(new SecureRandom());
            try {
                Files.createDirectories(
                        folder,
                        PosixFilePermissions.asFileAttribute(AtomicFiles.permissions(0700)));
                AtomicFiles.write(
                        folder.resolve(REQUESTED),
                        Pem.ofPrivateKey(pair.getPrivate()).reveal(),
                        0600);
            } catch (IOException e) {
                throw cannotWrite(folder, e);
            }
            new Output(command.commandLine().getOut(), Output.Format.text)
                    .line(Pem.ofRequest(Csr.of(pair)).strip());
            return ExitCode.OK;
        }
    }

    @Command(
            name = "accept",
            description = {
                "Install the certificate that an admin signed.",
                "Replaces an existing credential in the same directory."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit credential accept bob.crt"})
    static final class Accept implements Callable<Integer> {

        private static final Pattern ADDRESS = Pattern.compile("(?m)^address (\\S+:\\d+)$");

        @Parameters(
                paramLabel = "FILE",
                description = "A file with the output of davit operators add.")
        private Path file = Path.of("");

        @Spec private CommandSpec command = CommandSpec.create();

        @Override
        public Integer call() {
            Path folder = Credential.usualFolder();
            Credential credential = credential(folder);
            try {
                credential.write(folder);
                Files.delete(folder.resolve(REQUESTED));
            } catch (IOException e) {
                throw cannotWrite(folder, e);
            }
            new Output(command.commandLine().getOut(), Output.Format.text)
                    .line(
                            "the credential is in "
                                    + folder
                                    + "; test it with davit status"
                                    + Invocation.current()
                                            .context()
                                            .map(it -> " --context " + it)
                                            .orElse(""));
            return ExitCode.OK;
        }

        private Credential credential(Path folder) {
            try {
                String text = Files.readString(file);
                var address = ADDRESS.matcher(text);
                List<X509Certificate> all = Pem.certificates(text);
                if (!address.find() || all.size() < 3) {
                    throw new IllegalArgumentException(
                            "the file is not the output of davit operators add");
                }
                return requested(folder, all, address.group(1));
            } catch (IOException | IllegalArgumentException e) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot accept " + file + ": " + e.getMessage(),
                        "create a request with davit credential request, and ask an admin to sign"
                                + " it with davit operators add");
            }
        }

        /** Leaf and issuer, then the roots. */
        private static Credential requested(Path folder, List<X509Certificate> all, String address)
                throws IOException {
            Secret key;
            try {
                key = Secret.of(Files.readAllBytes(folder.resolve(REQUESTED)));
            } catch (NoSuchFileException e) {
                throw new IllegalArgumentException(
                        "there is no pending credential request in " + folder, e);
            }
            if (!Keys.isPair(Pem.ecPrivateKey(key), all.getFirst().getPublicKey())) {
                throw new IllegalArgumentException(
                        "the certificate does not match the latest request from this machine");
            }
            return new Credential(
                    key,
                    Pem.ofCertificates(all.subList(0, 2)),
                    Pem.ofCertificates(all.subList(2, all.size())),
                    address);
        }
    }

    private static CliException cannotWrite(Path folder, IOException e) {
        return new CliException(
                ExitCode.FAILED,
                "cannot write credential " + folder + ": " + e.getMessage(),
                "check the owner and the permissions of the directory");
    }
}
