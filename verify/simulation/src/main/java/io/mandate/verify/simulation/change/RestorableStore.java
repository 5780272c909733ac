package io.mandate.verify.simulation.change;

import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.StoreFaults;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.lease.RecordsInKeys;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * A store that can go back to an earlier state under its running clients. It then issues the same revisions again, but
 * no id of a lease: real stores draw those at random. Each history is a {@link SimulatedStore} of its own.
 */
final class RestorableStore {
    private static final String OTHER_KEY = "other";

    /** The state of a store at one instant. */
    record Backup(List<Entry> entries, List<Long> leases, long revision) {
        static final Backup EMPTY = new Backup(List.of(), List.of(), 0);
    }

    private final String name;
    private final VirtualTime time;
    private final RandomGenerator random;
    private final Duration ttl;
    private final boolean emulated;
    private final List<Reconnection> connections = new ArrayList<>();
    private SimulatedStore present;
    private StoreFaults faults = StoreFaults.NONE;
    private long epoch;

    /** Other programs have used some stores, so that the tokens of one may begin below, among or above another's. */
    RestorableStore(String name, VirtualTime time, RandomGenerator random, Duration ttl) {
        this.name = name;
        this.time = time;
        this.random = random;
        this.ttl = ttl;
        this.emulated = random.nextInt(8) == 0;
        this.present = new SimulatedStore(time, random.nextLong());
        advance(present, random.nextBoolean() ? 0 : random.nextInt(60));
    }

    /** Whether the clients emulate leases on this store's keys. */
    boolean isEmulated() {
        return emulated;
    }

    /** How often the store has been rolled back. */
    long epoch() {
        return epoch;
    }

    Reconnection connect(VirtualScheduler process) {
        Reconnection connection = new Reconnection(process, present);
        connections.add(connection);
        return connection;
    }

    /** Returns the store that a process builds on its connection. */
    LeaseStore withLeases(Reconnection connection, VirtualScheduler process) {
        return emulated
                ? Counters.withShortScans(process.emulatedLeases(
                        new RecordsInEpochs(new RecordsInKeys(connection, false), this::epoch),
                        World.DRIFT_BOUND,
                        random.nextLong()))
                : connection;
    }

    void faults(StoreFaults next) {
        faults = next;
        present.faults(next);
    }

    void goAway(Duration duration) {
        present.goAway(duration);
    }

    Backup backup() {
        return new Backup(present.entries(""), present.leases(), present.revision());
    }

    /**
     * Writes a backup into a new store, revision by revision, and connects the clients to that. Time passes only if a
     * process is paused within a task of this instant.
     */
    void goBackTo(Backup backup) {
        SimulatedStore next = new SimulatedStore(time, random.nextLong());
        next.faults(StoreFaults.NONE.withLatency(0));
        LeaseStore client = next.client(new VirtualScheduler(time, "restore"));
        long leases = grantUsedIds(client, 0, backup.leases().stream().reduce(0L, Math::max));
        Map<Long, Entry> writes = new TreeMap<>();
        for (Entry entry : backup.entries()) {
            if (!entry.key().equals(OTHER_KEY)) {
                writes.put(entry.creation(), entry);
                writes.put(entry.version(), entry);
            }
        }
        writes.forEach((revision, entry) -> {
            advance(next, revision - 1);
            long expected = revision == entry.creation() ? 0 : entry.creation();
            await(client.compareAndSet(entry.key(), expected, entry.value(), entry.leaseId()));
        });
        leases = grantUsedIds(client, leases, 0);
        for (long lease = 1; lease <= leases; lease++) {
            if (!backup.leases().contains(lease)) {
                next.operatorRevokes(lease);
            }
        }
        advance(next, backup.revision());
        next.faults(faults);
        present = next;
        epoch++;
        connections.forEach(connection -> connection.switchTo(next));
    }

    /** Takes the ids of all leases that clients have got, also meanwhile, and returns the last one. */
    private long grantUsedIds(LeaseStore client, long granted, long atLeast) {
        long last = granted;
        while (last < connections.stream().mapToLong(Reconnection::lastLease).reduce(atLeast, Math::max)) {
            await(client.grant(ttl.toMillis()));
            last++;
        }
        return last;
    }

    private void await(CompletionStage<?> answer) {
        if (!time.runUntil(answer.toCompletableFuture()::isDone, Duration.ofMinutes(1))) {
            throw new AssertionError("a store without faults has not answered");
        }
    }

    private static void advance(SimulatedStore store, long revision) {
        while (store.revision() < revision) {
            store.operatorWrites(OTHER_KEY, "");
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
