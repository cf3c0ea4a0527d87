package io.davit.controller.plan.role.worker;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Workers that start k3s together, and those before them. */
final class Turns {

    private final int size;
    private final boolean success;
    private final List<String> all = new ArrayList<>();
    private int most;
    private final List<String> always = new ArrayList<>();
    private List<String> before = List.of();
    private List<String> batch = new ArrayList<>();

    private int workers;
    private List<String> gate = List.of();

    private Turns(int first, int size, boolean success) {
        this.most = first;
        this.size = size;
        this.success = success;
    }

    /** So many at a time; a machine that is broken keeps nobody out. */
    static Turns joining(int size) {
        return new Turns(size, size, false);
    }

    /** One alone, then so many at a time; what fails on one host would fail on others. */
    static Turns upgrading(int size) {
        return new Turns(1, size, true);
    }

    /** Those before have to end well; else it is enough that they end. */
    boolean needSuccess() {
        return success;
    }

    /** Ids of the steps by which the batch before the next worker's is through. */
    List<String> before() {
        if (workers == most) {
            before = List.copyOf(batch);
            batch = new ArrayList<>();
            most = size;
            workers = 0;
            gate = List.of();
        }
        return Stream.concat(always.stream(), before.stream()).toList();
    }

    /**
     * All that come later wait for this as well.
     *
     * @param through id of a step
     */
    void alwaysAfter(String through) {
        always.add(through);
    }

    /** What the next worker's batch has to pass; it is drafted once for all of them. */
    List<String> gate(Supplier<List<String>> drafting) {
        if (gate.isEmpty()) {
            gate = drafting.get();
        }
        return gate;
    }

    /**
     * The worker is in the batch.
     *
     * @param through ids of the steps by which it is
     */
    void add(List<String> through) {
        workers++;
        batch.addAll(through);
        all.addAll(through);
    }

    /** Ids of the steps by which all are through. */
    List<String> all() {
        return List.copyOf(all);
    }
}
