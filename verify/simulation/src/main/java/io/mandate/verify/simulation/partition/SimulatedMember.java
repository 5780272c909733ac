package io.mandate.verify.simulation.partition;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionAdmin;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionTask;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedConnection;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A process that is a member of the workload, from its start to its end. A member that comes back is a new process with
 * the same name.
 */
final class SimulatedMember implements PartitionTask {
    private static final long MILLI = World.MILLI;

    /** What a member registers with; the same when it comes back. */
    record Traits(String name, int weight, int capacity, String zone) {}

    /** The work of one term: runs until it returns or its process dies. */
    final class Work {
        final int partition;
        final Term term;
        final CompletableFuture<Void> returned = new CompletableFuture<>();
        boolean running = true;
        boolean draining;
        boolean failing;

        Work(int partition, Term term) {
            this.partition = partition;
            this.term = term;
        }

        SimulatedMember member() {
            return SimulatedMember.this;
        }

        @Override
        public String toString() {
            return "the work of " + name() + " for partition " + partition + " with token " + term.token();
        }
    }

    private final PartitionSimulation simulation;
    private final Traits traits;
    private final VirtualScheduler process;
    private final RandomGenerator random;
    private final SimulatedConnection connection;
    private final PartitionConnection store;
    private final VirtualExecutor threads;
    private final PartitionMembership share;
    final Map<Integer, Work> works = new HashMap<>();
    private @Nullable CompletableFuture<Void> left;
    private boolean dead;

    SimulatedMember(PartitionSimulation simulation, Traits traits, VirtualScheduler process, RandomGenerator random) {
        this.simulation = simulation;
        this.traits = traits;
        this.process = process;
        this.random = random;
        this.connection = simulation.store().client(process);
        LeaseStore client = simulation.takeOvers().client(process, connection, kept -> kept);
        LeaseStore requests = simulation.trace().requests(process, client);
        this.store = new PartitionConnection(
                simulation.preemptions().of(process, requests, SessionOptions.DRIFT_BOUND_DEFAULT), simulation);
        this.threads = new VirtualExecutor(process, 2 * MILLI, random);
        this.share = process.workload(store, PartitionSimulation.WORKLOAD, simulation.partitions(), random.nextLong())
                .member(traits.name())
                .weight(traits.weight())
                .capacity(traits.capacity())
                .zone(traits.zone())
                .ttl(PartitionSimulation.TTL)
                .earlyTakeOver(simulation.takeOvers().grace(process))
                .rebalanceDelay(PartitionSimulation.REBALANCE_DELAY)
                .drainTimeout(PartitionSimulation.DRAIN)
                .historyLength(0)
                .executor(threads)
                .joinAsync(this);
    }

    String name() {
        return traits.name();
    }

    Traits traits() {
        return traits;
    }

    VirtualScheduler process() {
        return process;
    }

    SimulatedConnection connection() {
        return connection;
    }

    PartitionMembership share() {
        return share;
    }

    PartitionAdmin control() {
        return PartitionedWorkload.admin(store, PartitionSimulation.WORKLOAD);
    }

    boolean isDead() {
        return dead;
    }

    boolean isLeaving() {
        return left != null;
    }

    boolean hasLeft() {
        return dead || (left != null && left.isDone());
    }

    void kill() {
        simulation.trace().event(this, "FAULT: killed");
        dead = true;
        process.kill();
        simulation.takeOvers().killed(process);
    }

    void leave() {
        if (left == null) {
            simulation.trace().event(this, "leaves");
            CompletableFuture<Void> closed = new CompletableFuture<>();
            left = closed;
            process.deliver(() -> share.closeAsync().thenRun(() -> closed.complete(null)));
        }
    }

    @Override
    public CompletionStage<?> begin(Partition partition) {
        if (process.insideLoop()) {
            simulation.violated("E6: work begins on the loop of " + name());
        }
        Work work = new Work(partition.index(), partition.term());
        simulation.began(work);
        works.put(partition.index(), work);
        boolean calm = simulation.isCalm();
        if (!calm && random.nextInt(40) == 0) {
            works.remove(partition.index());
            work.running = false;
            simulation.worksThatFailed++;
            throw new IllegalStateException("the simulation has this work throw");
        }
        work.failing = !calm && random.nextInt(40) == 0;
        long lastsNanos = calm || random.nextInt(10) > 0 ? Long.MAX_VALUE / 2 : nanosUpTo(3_000);
        boolean overstays = !calm && random.nextInt(8) == 0;
        long drainNanos = overstays
                ? PartitionSimulation.DRAIN.toNanos() + nanosUpTo(1_500)
                : nanosUpTo(PartitionSimulation.DRAIN.toMillis() * 2 / 3);
        long endNanos = simulation.time().nanos() + lastsNanos;
        partition.drainRequested().thenRun(() -> drained(work, drainNanos));
        step(work, endNanos);
        return work.returned;
    }

    private void drained(Work work, long drainNanos) {
        simulation.trace().event(this, "drains partition %d", work.partition);
        work.draining = true;
        if (simulation.planted() == PlantedPartitionFault.NO_DRAIN) {
            work.returned.complete(null);
        }
        if (simulation.planted() == PlantedPartitionFault.RELEASED_BEFORE_RETURNED) {
            releaseTooEarly(work);
        }
        threads.after(drainNanos, () -> finish(work));
    }

    private void releaseTooEarly(Work work) {
        connection
                .list(PartitionSimulation.candidates(work.partition), 100)
                .thenAccept(entries -> entries.stream()
                        .filter(entry -> entry.creation() == work.term.token())
                        .forEach(entry -> connection.delete(entry.key(), entry.creation())));
    }

    private void step(Work work, long endNanos) {
        if (!work.running) {
            return;
        }
        try {
            long askedNanos = simulation.time().nanos();
            work.term.requireValid(Duration.ZERO);
            simulation.acts(work, askedNanos);
        } catch (TermEndedException over) {
            // Work notices the end of its term late.
            threads.after(nanosUpTo(200), () -> finish(work));
            return;
        }
        if (simulation.time().nanos() >= endNanos) {
            finish(work);
        } else {
            threads.after(20 * MILLI + nanosUpTo(400), () -> step(work, endNanos));
        }
    }

    private void finish(Work work) {
        if (!work.running) {
            return;
        }
        simulation.trace().event(this, "finishes partition %d, token %d", work.partition, work.term.token());
        work.running = false;
        works.remove(work.partition, work);
        if (work.failing) {
            simulation.worksThatFailed++;
            work.returned.completeExceptionally(new IllegalStateException("the simulation has this work fail"));
        } else {
            work.returned.complete(null);
        }
    }

    private long nanosUpTo(long millis) {
        return random.nextLong(millis * MILLI + 1);
    }

    @Override
    public String toString() {
        return process.toString();
    }
}
