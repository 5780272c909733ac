package io.mandate.verify.simulation.lease;

import io.mandate.election.internal.stores.emulation.EmulationAccess;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.StoreFaults;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Leases that the hosts emulate on records. The operator's clock stands still, so he ends no lease by himself. */
final class HostLeases implements SimulatedLeases {
    /** Six times the TTL of the hosts' leases, which last five if their holder waits. */
    private static final Duration EXPIRY_MAX = World.TTL.multipliedBy(6);

    private static final Duration POLL = World.TTL.dividedBy(2);

    private final SimulatedStore store;
    private final VirtualTime time;
    private final boolean forgetful;
    private final boolean hasty;
    private final EmulatedLeases operator;
    /** What the operator saw of each prefix, at one revision of the store. */
    private final Map<String, List<Entry>> seen = new HashMap<>();

    private long seenRevision = -1;

    HostLeases(SimulatedStore store, VirtualTime time, PlantedLeaseFault planted) {
        this.forgetful = planted == PlantedLeaseFault.TOKENS_USED_AGAIN;
        this.hasty = planted == PlantedLeaseFault.LEASES_END_EARLY;
        this.store = store;
        this.time = time;
        this.operator = EmulationAccess.of(new EmulationAccess.Parts(
                new OperatorRecords(store, forgetful), new StandingLoop(), 0, new SplittableRandom(0)));
    }

    @Override
    public LeaseStore client(LeaseStore connection, VirtualScheduler process, double driftBound, long seed) {
        VirtualScheduler observer = hasty ? new VirtualScheduler(time, process + " in haste", 2) : process;
        return observer.emulatedLeases(new RecordsInKeys(connection, forgetful, seed % 2 == 0), driftBound, seed);
    }

    /** For the operator, only the records decide: the operator checks again when one has changed. */
    @Override
    public List<Entry> entries(String prefix) {
        if (store.revision() != seenRevision) {
            seen.clear();
            seenRevision = store.revision();
        }
        return seen.computeIfAbsent(prefix, unseen -> atOnce(operator.list(prefix, LeaseStore.LIST_MAX)));
    }

    private static <A> A atOnce(CompletionStage<A> answer) {
        if (!answer.toCompletableFuture().isDone()) {
            throw new AssertionError("the operator would wait for ever, because his clock stands still");
        }
        return answer.toCompletableFuture().join();
    }

    @Override
    public void revoke(long leaseId) {
        atOnce(operator.revoke(leaseId));
    }

    @Override
    public void delete(Entry entry) {
        atOnce(operator.delete(entry.key(), entry.creation()));
    }

    /** Nobody ends a lease that nobody polls, so another client polls. */
    @Override
    public void awaitExpiry(List<String> prefixes) {
        store.faults(StoreFaults.NONE);
        VirtualScheduler process = new VirtualScheduler(time, "the last");
        LeaseStore observer = client(store.client(process), process, 0, 0);
        for (Duration passed = Duration.ZERO; passed.compareTo(EXPIRY_MAX) < 0; passed = passed.plus(POLL)) {
            if (prefixes.stream().allMatch(prefix -> entries(prefix).isEmpty())) {
                return;
            }
            prefixes.forEach(prefix -> observer.list(prefix, LeaseStore.LIST_MAX));
            time.runFor(POLL);
        }
    }

    /** The records without the network. */
    private record OperatorRecords(SimulatedStore store, boolean forgetful) implements CasStore {
        @Override
        public CasGuarantees guarantees() {
            return CasGuarantees.of("the simulated records", true);
        }

        @Override
        public CompletionStage<VersionedRecord> read(String name) {
            return CompletableFuture.completedStage(find(name));
        }

        private VersionedRecord find(String name) {
            String key = RecordsInKeys.DIRECTORY + name;
            return store.entries(key).stream()
                    .filter(entry -> entry.key().equals(key))
                    .findFirst()
                    .map(entry -> RecordsInKeys.record(entry, forgetful))
                    .orElse(VersionedRecord.ABSENT);
        }

        @Override
        public CompletionStage<Optional<String>> compareAndSet(
                String name, String expectedVersion, String content, String summary) {
            return CompletableFuture.completedStage(
                    find(name).version().equals(expectedVersion)
                            ? Optional.of(""
                                    + store.operatorWrites(RecordsInKeys.DIRECTORY + name, content)
                                            .version())
                            : Optional.empty());
        }

        @Override
        public void close() {}
    }

    /** Runs its tasks at once, at a time that does not pass. */
    private static final class StandingLoop implements Scheduler {
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private boolean running;

        @Override
        public Moment now() {
            return new Moment(0, 0);
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            if (running) {
                return;
            }
            running = true;
            for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
                next.run();
            }
            running = false;
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            return () -> {};
        }

        @Override
        public void close() {}
    }
}
