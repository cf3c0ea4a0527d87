package io.davit.cli.client;

import io.davit.controller.security.access.RemedyNotice;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Turns what gRPC says into what a person can read, with the exit code for it. */
public final class Refusals {

    private static final String UNREACHABLE =
            "run davit doctor to find the cause, or systemctl status davit on the controller"
                    + " machine";

    private Refusals() {}

    public static CliException explain(StatusRuntimeException refusal, String address) {
        Status status = refusal.getStatus();
        String said = status.getDescription() == null ? "" : status.getDescription();
        return switch (status.getCode()) {
            case UNAVAILABLE, CANCELLED -> unavailable(refusal, address);
            case DEADLINE_EXCEEDED ->
                    new CliException(
                            ExitCode.UNREACHABLE,
                            "cannot reach the controller at " + address + ": the request timed out",
                            UNREACHABLE);
            case UNAUTHENTICATED ->
                    new CliException(
                            ExitCode.FAILED,
                            "the controller does not accept this credential: " + said,
                            "to create a new credential, run davit admin new NAME as root on the"
                                    + " controller machine");
            case UNIMPLEMENTED ->
                    new CliException(
                            ExitCode.FAILED,
                            "the controller at " + address + " does not support this request",
                            "use the same version of davit as the controller; run davit version to"
                                    + " compare them");
            case OK,
                    UNKNOWN,
                    INVALID_ARGUMENT,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    PERMISSION_DENIED,
                    RESOURCE_EXHAUSTED,
                    FAILED_PRECONDITION,
                    ABORTED,
                    OUT_OF_RANGE,
                    INTERNAL,
                    DATA_LOSS ->
                    new CliException(
                            ExitCode.FAILED,
                            said.isEmpty() ? "the controller answered " + status.getCode() : said,
                            Optional.ofNullable(refusal.getTrailers())
                                    .flatMap(RemedyNotice::in)
                                    .orElseGet(() -> next(status.getCode())));
        };
    }

    private static CliException unavailable(StatusRuntimeException refusal, String address) {
        String deepest = "connection refused or lost";
        boolean tls = false;
        for (Throwable cause = refusal.getCause(); cause != null; cause = cause.getCause()) {
            deepest = String.valueOf(cause.getMessage());
            tls |= cause instanceof SSLException;
        }
        if (tls) {
            return new CliException(
                    ExitCode.FAILED,
                    "cannot connect to " + address + ": TLS failed: " + deepest,
                    "the credential belongs to a different controller, or to an earlier"
                        + " installation of this one; check davit context current, or create a new"
                        + " credential with davit admin new NAME");
        }
        return new CliException(
                ExitCode.UNREACHABLE,
                "cannot reach the controller at " + address + ": " + deepest,
                UNREACHABLE);
    }

    /** What to type next, where the controller has not said it. */
    private static String next(Status.Code code) {
        return switch (code) {
            case NOT_FOUND -> "check the name with davit clusters, davit hosts or davit operations";
            case PERMISSION_DENIED ->
                    "use an admin's credential; to create one, run davit admin new NAME as root on"
                            + " the controller machine";
            case RESOURCE_EXHAUSTED, ABORTED -> "try again in a moment";
            case UNKNOWN, INTERNAL, DATA_LOSS ->
                    "for details, run journalctl -u davit -n 50 on the controller machine";
            case OK,
                    CANCELLED,
                    INVALID_ARGUMENT,
                    DEADLINE_EXCEEDED,
                    ALREADY_EXISTS,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    UNIMPLEMENTED,
                    UNAVAILABLE,
                    UNAUTHENTICATED ->
                    "";
        };
    }
}
