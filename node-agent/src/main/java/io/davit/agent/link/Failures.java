package io.davit.agent.link;

import io.davit.common.Names;
import io.grpc.Status;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Says in one line why a call to the controller failed. */
public final class Failures {

    private static final int DEEPEST = 12;

    /** As the JDK says it, and BoringSSL. */
    private static final Pattern ALERT = Pattern.compile("fatal alert|_ALERT_");

    private Failures() {}

    /** The cause that helps a person most; everything that a peer said is made printable. */
    public static String why(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < DEEPEST; depth++) {
            switch (cause) {
                case ControllerTrust.UntrustedException e -> {
                    return "the controller's certificate is rejected: " + message(e);
                }
                case CertificateException e -> {
                    return "the controller's certificate is rejected: "
                            + Names.printable(message(e));
                }
                case UnknownHostException _ -> {
                    return "the controller's name cannot be resolved";
                }
                case SocketException e -> {
                    return Names.printable(message(e));
                }
                default -> {}
            }
            cause = cause.getCause();
        }
        var status = Status.fromThrowable(failure);
        String said = status.getDescription();
        Throwable last = status.getCause();
        return status.getCode()
                + (said == null ? "" : ": " + Names.printable(said))
                + (last == null || last.getMessage() == null
                        ? ""
                        : " (" + Names.printable(message(last)) + ")");
    }

    /** Whether who answered is no controller that this host trusts. */
    public static boolean isUntrusted(Throwable failure) {
        return isBecause(failure, ControllerTrust.UntrustedException.class::isInstance);
    }

    /**
     * Whether the controller ended the connection by a TLS alert. A certificate that is of other
     * authorities, or has ended, shows itself so; which alert it is depends on the TLS library
     * there.
     */
    public static boolean isRefusedByTls(Throwable failure) {
        return isBecause(
                failure,
                cause -> cause instanceof SSLException && ALERT.matcher(message(cause)).find());
    }

    private static boolean isBecause(Throwable failure, Predicate<Throwable> wanted) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < DEEPEST; depth++) {
            if (wanted.test(cause)) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** Whether the controller knows who is asking and will not have it. */
    public static boolean refusedByName(Throwable failure) {
        return switch (Status.fromThrowable(failure).getCode()) {
            case PERMISSION_DENIED, UNAUTHENTICATED -> true;
            case OK,
                    CANCELLED,
                    UNKNOWN,
                    INVALID_ARGUMENT,
                    DEADLINE_EXCEEDED,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    RESOURCE_EXHAUSTED,
                    FAILED_PRECONDITION,
                    ABORTED,
                    OUT_OF_RANGE,
                    UNIMPLEMENTED,
                    INTERNAL,
                    UNAVAILABLE,
                    DATA_LOSS ->
                    false;
        };
    }

    private static String message(Throwable e) {
        return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    }
}
