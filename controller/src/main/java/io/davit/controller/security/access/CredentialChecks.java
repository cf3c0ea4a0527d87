package io.davit.controller.security.access;

import java.util.Set;

/** What the state says about an identity now; asked for every call, so that a ban acts at once. */
public interface CredentialChecks {

    /** An agent that shows this certificate. */
    Result ofHost(Peer agent);

    /** An operator who shows this certificate. */
    Result ofOperator(Peer operator);

    /** Whether an operator's certificate is of authorities that are to end. */
    boolean mustRenew(String serial);

    /** The answer. */
    sealed interface Result {}

    /** A host whose certificate is its active or its pending one. */
    record AcceptedHost() implements Result {}

    /**
     * An operator, with the rights that it has now.
     *
     * @param clusters the only ones that it has to do with; empty: all
     */
    record AcceptedOperator(AccessLevel access, Set<String> clusters) implements Result {

        public AcceptedOperator {
            clusters = Set.copyOf(clusters);
        }
    }

    /** Not accepted; {@code why} may be shown to the peer. */
    record Refused(String why) implements Result {}
}
