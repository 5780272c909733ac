package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The clients of a store: they write, read, compact, watch and hold leases, through any node. */
final class Workload {
    /**
     * Requests in bursts form batches and fill queues. A high load all the time costs more, and meets no more faults.
     */
    private static final int BURST_REQUESTS_MAX = 60;

    /** The clients of one group. */
    record Group(GroupChecker checker, HistoryClients clients, WatchingClient watcher, LeaseHolders holders) {
        /** Whether all leases have ended, and the watch has got everything. */
        boolean isAtRest() {
            return !checker.isJudged() || (holders.haveEnded() && watcher.nextRevision() == checker.nextRevision());
        }

        @Override
        public String toString() {
            return "leases " + (holders.haveEnded() ? "have ended" : "are left") + ", watched until revision "
                    + (watcher.nextRevision() - 1) + " of " + (checker.nextRevision() - 1);
        }
    }

    private final Environment environment;
    private final SplittableRandom random;
    private final List<Group> groups = new ArrayList<>();
    private long requestNanosMax;
    private boolean stopped;

    /** Creates the clients of each group whose checker keeps a history. */
    Workload(Environment environment) {
        this.environment = environment;
        this.random = environment.random;
        this.requestNanosMax = 30 * MILLIS + random.nextLong(60 * MILLIS);
        for (GroupChecker checker : environment.checkers) {
            if (checker.keepsHistory()) {
                HistoryClients clients = new HistoryClients(environment, groups.size());
                LeaseHolders holders = new LeaseHolders(environment, clients, checker);
                checker.observeLeases(holders);
                groups.add(new Group(checker, clients, new WatchingClient(environment, clients, checker), holders));
            }
        }
    }

    List<Group> groups() {
        return groups;
    }

    void start() {
        for (Group group : groups) {
            group.watcher().start();
            new SessionClient(environment, group.clients(), 4 * requestNanosMax, () -> stopped).start();
        }
        keepRequesting();
    }

    /** Fewer requests, for a long time in which little else happens. */
    void slowDown() {
        requestNanosMax *= 4;
    }

    void stop() {
        stopped = true;
    }

    /** The requests of all clients but those with a loop of their own. */
    private void keepRequesting() {
        if (!stopped) {
            request();
            environment.timeline.in(random.nextLong(requestNanosMax), this::keepRequesting);
        }
    }

    void burst() {
        long nanos = MILLIS << random.nextInt(9);
        for (int left = random.nextInt(BURST_REQUESTS_MAX); left > 0; left--) {
            environment.timeline.in(random.nextLong(nanos), this::request);
        }
    }

    private void request() {
        if (stopped || !environment.hasRecovered()) {
            return;
        }
        Group group = groups.get(random.nextInt(groups.size()));
        Machine machine = environment.anyMachine();
        switch (random.nextInt(20)) {
            case 0 -> group.holders().begin(machine);
            case 1 -> compact(group, machine);
            case 2, 3, 4, 5, 6, 7, 8 -> group.clients().read(machine);
            default -> group.clients().write(machine);
        }
    }

    private void compact(Group group, Machine machine) {
        long revision = Math.max(1, group.checker().nextRevision() - 2 - random.nextLong(50));
        group.clients().call(machine, at -> at.replica().propose(Request.of(new Command.Compact(revision))));
    }

    /** Checks everything that the clients saw against what was applied. */
    void check() {
        groups.stream()
                .filter(group -> group.checker().isJudged())
                .forEach(group -> group.clients().check(group.checker()));
        environment.timeline.requireNoViolation();
    }
}
