package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import java.util.function.BooleanSupplier;

/** A store from its first start to its end, with its clients, under crashes: the steps that all profiles share. */
final class Cluster {
    final Environment environment;
    final Workload workload;
    final MemberChanges changes;
    final Progress progress;
    final OldImages images;

    Cluster(Environment environment) {
        this.environment = environment;
        this.workload = new Workload(environment);
        this.changes = new MemberChanges(environment);
        this.progress = new Progress(environment, workload);
        this.images = new OldImages(environment);
    }

    /**
     * Starts the nodes, the crashes, and the clients as soon as the store serves.
     *
     * @param changeMembers asks for any change of the members that the profile allows
     */
    void start(Runnable changeMembers) {
        environment.machines().forEach(Machine::start);
        startClients();
        new Crashes(environment, workload, changeMembers).start();
    }

    private void startClients() {
        if (environment.hasRecovered()) {
            workload.start();
        } else {
            environment.timeline.in(10 * MILLIS, this::startClients);
        }
    }

    void runFor(long millis) {
        environment.timeline.runUntil(environment.timeline.nowNanos() + millis * MILLIS);
    }

    /**
     * Ends the crashes. The store must serve, its replicas must become equal, and what its clients saw must be right.
     *
     * @param settled whether the members no longer change
     */
    void finish(BooleanSupplier settled) {
        environment.heal();
        progress.awaitHealed("the store has recovered from its backup", environment::hasRecovered);
        progress.requireWrites();
        progress.requireEqualReplicas(settled);
        workload.check();
    }
}
