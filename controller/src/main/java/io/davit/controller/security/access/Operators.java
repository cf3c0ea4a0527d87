package io.davit.controller.security.access;

import io.davit.common.Keys;
import io.davit.common.Names;
import io.davit.common.Pem;
import io.davit.common.Secret;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.CertificateRecord;
import io.davit.controller.security.pki.ControllerPki;
import io.davit.controller.security.pki.IssuedCertificate;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Transaction;
import io.grpc.Status;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Makes, lists and removes operators. */
public final class Operators {

    /** Each renewal leaves a row. */
    private static final Duration YOUNGEST = Duration.ofDays(1);

    /** From the beginning of a new certificate's life to the last call with the one before. */
    private static final Duration RENEWING = Duration.ofMinutes(7);

    /** On so many machines a credential may lie that has to be renewed at once. */
    private static final int MACHINES = 10;

    private final Changes changes;
    private final Records records;
    private final OperatorCalls calls;
    private final ControllerPki pki;
    private final Clock clock;
    private final SecureRandom random;

    /** The operators of this state, who make these calls. */
    public Operators(
            Changes changes,
            Records records,
            OperatorCalls calls,
            ControllerPki pki,
            Clock clock,
            SecureRandom random) {
        this.changes = changes;
        this.records = records;
        this.calls = calls;
        this.pki = pki;
        this.clock = clock;
        this.random = random;
    }

    /** A new operator's key and certificate; nothing of the key is kept. */
    public record Credential(Secret privateKeyPem, IssuedCertificate certificate) {}

    /**
     * An operator, for people.
     *
     * @param notAfter when their credential ends; empty if they were removed
     * @param lastCall their newest, if there was one since the controller started
     */
    public record Known(
            OperatorRecord record, Optional<Instant> notAfter, Optional<Instant> lastCall) {}

    /** Everybody who was ever made, by name; who was removed is marked by their record. */
    public List<Known> list() {
        return records.all(OperatorRecord.TABLE).stream().map(row -> known(row.value())).toList();
    }

    private Known known(OperatorRecord record) {
        List<String> serials = record.certificateSerials();
        return new Known(
                record,
                serials.stream()
                        .flatMap(serial -> records.find(CertificateRecord.TABLE, serial).stream())
                        .map(CertificateRecord::notAfter)
                        .max(Comparator.naturalOrder()),
                serials.stream()
                        .flatMap(serial -> calls.newest(serial).stream())
                        .max(Comparator.naturalOrder()));
    }

    /**
     * Makes an operator of level admin, and their key.
     *
     * @throws io.grpc.StatusRuntimeException if the name is not one, or is taken; that of a removed
     *     operator is free
     */
    public Credential newAdmin(String name, Actor actor) {
        KeyPair pair = Keys.newP256(random);
        var change = new Change(actor, "davit.operator.v1.Local/NewAdmin", target(name), name);
        return new Credential(
                Pem.ofPrivateKey(pair.getPrivate()),
                add(name, AccessLevel.ADMIN, List.of(), pair.getPublic(), change));
    }

    /**
     * Makes an operator of this level, whose key is known to nobody but them.
     *
     * @param clusters the only ones that they have to do with; empty: all
     */
    public IssuedCertificate add(
            String name, AccessLevel level, List<String> clusters, PublicKey key, Actor actor) {
        if (level == AccessLevel.ADMIN && !clusters.isEmpty()) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot create operator %s: an admin has root access to every host and cannot be limited to clusters; use the level maintainer, or omit the clusters"
                            .formatted(Names.printable(name)));
        }
        for (String cluster : clusters) {
            if (!Names.isLabel(cluster)) {
                throw Answers.refusal(
                        Status.INVALID_ARGUMENT,
                        "cannot create operator %s: \"%s\" is not a valid cluster name"
                                .formatted(Names.printable(name), Names.printable(cluster)));
            }
        }
        return add(
                name,
                level,
                clusters,
                key,
                new Change(
                        actor,
                        "davit.operator.v1.Operators/Add",
                        target(name),
                        name + " " + level.text() + " " + clusters));
    }

    private IssuedCertificate add(
            String name, AccessLevel level, List<String> clusters, PublicKey key, Change change) {
        if (!Names.isOperatorName(name)) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot create operator \"%s\": a name must have at most 63 characters from a-z, 0-9, '.', '_' and '-'"
                            .formatted(Names.printable(name)));
        }
        IssuedCertificate issued = pki.issueOperator(name, key);
        String by = change.actor().name();
        return changes.make(
                change,
                transaction -> {
                    if (transaction
                            .find(OperatorRecord.TABLE, name)
                            .filter(operator -> !operator.removed())
                            .isPresent()) {
                        throw Answers.refusal(
                                Status.ALREADY_EXISTS,
                                "cannot create operator %s: the name is already in use; choose another name, or run `davit operators remove %s` first"
                                        .formatted(name, name));
                    }
                    transaction.put(
                            OperatorRecord.TABLE,
                            name,
                            new OperatorRecord(
                                    name,
                                    level,
                                    clusters,
                                    List.of(issued.serial()),
                                    by,
                                    clock.instant()));
                    CertificateRecord.add(transaction, issued, target(name), "operator", by);
                    return issued;
                });
    }

    /**
     * A certificate that ends later, for an operator who shows one; at most one a day, unless that
     * is of authorities that are to end. What they have stays valid until it ends: it may be in use
     * on several machines.
     *
     * @param shown serial number of the certificate that they show
     */
    public IssuedCertificate renew(String name, String shown, PublicKey key, Actor actor) {
        IssuedCertificate issued = pki.issueOperator(name, key);
        return changes.make(
                new Change(actor, "davit.operator.v1.Operators/Renew", target(name), shown),
                transaction -> {
                    OperatorRecord operator = present(transaction, name);
                    if (!operator.certificateSerials().contains(shown)) {
                        throw Answers.refusal(
                                Status.PERMISSION_DENIED,
                                "cannot renew the credential: it has been revoked");
                    }
                    requireFew(transaction, operator, mustRenew(transaction, shown) ? MACHINES : 1);
                    var valid = new ArrayList<String>();
                    for (String serial : operator.certificateSerials()) {
                        var record = transaction.find(CertificateRecord.TABLE, serial);
                        if (record.filter(it -> clock.instant().isAfter(it.notAfter())).isEmpty()) {
                            valid.add(serial);
                        } else {
                            transaction.remove(CertificateRecord.TABLE, serial);
                        }
                    }
                    valid.add(issued.serial());
                    transaction.put(OperatorRecord.TABLE, name, operator.withCertificates(valid));
                    CertificateRecord.add(transaction, issued, target(name), "operator", "renewal");
                    return issued;
                });
    }

    private void requireFew(Reads reads, OperatorRecord operator, int most) {
        long young =
                operator.certificateSerials().stream()
                        .flatMap(serial -> pki.upToDate(reads, serial).stream())
                        .filter(it -> clock.instant().isBefore(it.notBefore().plus(YOUNGEST)))
                        .count();
        if (young >= most) {
            throw Answers.refusal(
                    Status.RESOURCE_EXHAUSTED,
                    "cannot renew the credential: it was already renewed less than a day ago");
        }
    }

    /**
     * Whether other authorities than count now are needed by an operator: no credential of theirs
     * was renewed, or one that was not is in use since, on another machine.
     */
    public boolean mustRenew(OperatorRecord operator) {
        var renewed =
                operator.certificateSerials().stream()
                        .flatMap(serial -> pki.upToDate(records, serial).stream())
                        .map(CertificateRecord::notBefore)
                        .max(Comparator.naturalOrder());
        return renewed.isEmpty()
                || operator.certificateSerials().stream()
                        .filter(this::mustRenew)
                        .flatMap(serial -> calls.newest(serial).stream())
                        .anyMatch(renewed.get().plus(RENEWING)::isBefore);
    }

    /** Whether this certificate is of authorities that are to end, or its holder trusts others. */
    public boolean mustRenew(String serial) {
        return mustRenew(records, serial);
    }

    private boolean mustRenew(Reads reads, String serial) {
        return pki.upToDate(reads, serial).isEmpty();
    }

    /**
     * Ends an operator's credential, and every call that they have open. Whoever does this over the
     * network stays an admin, so there is always one; the last is left to root.
     *
     * @throws io.grpc.StatusRuntimeException if there is no such operator, or the actor is the one
     */
    public Known remove(String name, Actor actor) {
        OperatorRecord had =
                changes.make(
                        new Change(actor, "davit.operator.v1.Operators/Remove", target(name), name),
                        transaction -> {
                            OperatorRecord operator = present(transaction, name);
                            requireStillThere(transaction, actor);
                            if (actor.name().equals(target(name))) {
                                throw Answers.refusal(
                                        Status.FAILED_PRECONDITION,
                                        "cannot remove operator %s: you cannot remove yourself"
                                                .formatted(name),
                                        "ask another admin, or run the command as root on the"
                                                + " controller's host");
                            }
                            transaction.put(
                                    OperatorRecord.TABLE, name, operator.withoutCertificates());
                            return operator;
                        });
        calls.end(had.certificateSerials());
        return known(had.withoutCertificates());
    }

    private static OperatorRecord present(Transaction transaction, String name) {
        return Optional.of(name)
                .filter(Names::isOperatorName)
                .flatMap(valid -> transaction.find(OperatorRecord.TABLE, valid))
                .filter(operator -> !operator.removed())
                .orElseThrow(() ->
                        Answers.refusal(
                                Status.NOT_FOUND,
                                "cannot remove operator \"%s\": there is no such operator"
                                        .formatted(Names.printable(name)),
                                "run `davit operators` to list the operators"));
    }

    /** Two admins who remove each other at once: the second one is no operator any more. */
    private static void requireStillThere(Transaction transaction, Actor actor) {
        boolean removed =
                transaction.all(OperatorRecord.TABLE).stream()
                        .map(Reads.Row::value)
                        .anyMatch(operator ->
                                target(operator.name()).equals(actor.name()) && operator.removed());
        if (removed) {
            throw Answers.refusal(
                    Status.PERMISSION_DENIED,
                    "cannot remove the operator: another admin has just removed your own account (%s)"
                            .formatted(actor.name()));
        }
    }

    private static String target(String name) {
        return "operator/" + name;
    }
}
