package io.mandate.verify.simulation.lock;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.Leader;
import io.mandate.election.LockHandle;
import io.mandate.election.Term;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.verify.simulation.shared.World;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A short-lived process of the {@link LockSimulation}. It does one thing, and then exits or dies. */
final class Visitor {
    enum Errand {
        /** Takes the lock if it is free. */
        TRY,
        /** Waits for the lock, up to three TTLs. */
        WAIT,
        /** Asks who holds the lock. */
        ASK
    }

    private static final long MILLI = World.MILLI;
    private static final long TTL_NANOS = LockSimulation.TTL.toNanos();

    /** The lease of a process that has waited for a TTL lasts so many, on a store without leases. */
    private static final int STANDBY_TTLS = 5;

    /** For the drift of clocks, and the way of the last request. */
    private static final long MARGIN_NANOS = TTL_NANOS / 4;

    /** More than the faults of a seed move a wall clock. */
    private static final long JUMPS_NANOS = 20 * TTL_NANOS;

    /** A moment by the true time and by the wall clock of this process. */
    private record Stamp(long trueNanos, long wallNanos) {}

    private final LockSimulation simulation;
    private final VirtualScheduler process;
    private final LeaseStore store;
    private final RandomGenerator random;
    private final VirtualExecutor threads;
    private final boolean amidFaults;
    private final Stamp started;
    private Stamp answered;
    private Stamp ended;
    private @Nullable Term term;
    private boolean isAnswered;
    private boolean foundFree;
    private boolean gone;

    Visitor(LockSimulation simulation, VirtualScheduler process, LeaseStore store, RandomGenerator random) {
        this.simulation = simulation;
        this.process = process;
        this.store = store;
        this.random = random;
        this.threads = new VirtualExecutor(process, 2 * MILLI, random);
        this.amidFaults = simulation.isFaulty();
        this.started = now();
        this.answered = started;
        this.ended = started;
    }

    private Stamp now() {
        return new Stamp(
                process.time().nanos(),
                simulation.preemptions().without(process::now).wallNanos());
    }

    VirtualScheduler process() {
        return process;
    }

    void run(Errand errand) {
        ElectionBuilder builder = process.election(store, random.nextLong())
                .name(LockSimulation.LOCK)
                .candidate(process.toString())
                .ttl(LockSimulation.TTL)
                .driftBound(World.DRIFT_BOUND)
                .executor(threads);
        if (errand == Errand.ASK) {
            ask(builder.join());
            return;
        }
        DistributedLock lock = builder.lock();
        CompletableFuture<LockHandle> held = errand == Errand.TRY ? lock.tryAcquireAsync() : lock.acquireAsync();
        if (errand == Errand.WAIT) {
            threads.after(nanosUpTo(3_000), () -> held.cancel(false));
        }
        held.whenComplete((handle, failure) -> {
            answer(handle != null);
            if (handle == null) {
                simulation.trace().event(this, "does not get the lock");
                exit(lock.closeAsync());
            } else {
                term = handle.term();
                simulation.began(this, handle.term());
                work(lock, handle, process.time().nanos() + nanosUpTo(1_500));
            }
        });
    }

    private void ask(Election election) {
        Consumer<Optional<String>> check = simulation.asks(this);
        election.leader()
                .whenComplete((leader, failure) -> threads.execute(() -> {
                    if (leader != null) {
                        check.accept(leader.map(Leader::candidate));
                    }
                    answer(leader != null && leader.isEmpty());
                    exit(election.closeAsync());
                }));
    }

    private void answer(boolean free) {
        answered = now();
        isAnswered = true;
        foundFree = free;
    }

    private void work(DistributedLock lock, LockHandle handle, long endNanos) {
        if (!handle.term().remaining().isZero()
                && stillHolds()
                && process.time().nanos() < endNanos) {
            threads.after(nanosUpTo(300), () -> work(lock, handle, endNanos));
        } else if (random.nextBoolean()) {
            die();
        } else {
            exit(handle.unlock().thenCompose(unlocked -> lock.closeAsync()));
        }
    }

    private void exit(CompletableFuture<Void> closed) {
        closed.whenComplete((done, failure) -> end("exits"));
    }

    void die() {
        end("FAULT: killed");
    }

    /** Not in the middle of a task, whose rest would run after the end. */
    private void end(String how) {
        if (gone) {
            return;
        }
        process.time().after(0, () -> {
            if (simulation.preemptions().holds(process)) {
                process.time().after(10 * MILLI, () -> end(how));
            } else if (!gone) {
                simulation.trace().event(this, how);
                gone = true;
                ended = now();
                process.kill();
            }
        });
    }

    boolean stillHolds() {
        return term != null && simulation.holds(this, term);
    }

    boolean isAnswered() {
        return isAnswered;
    }

    /** Whether it got the lock, or was told of no leader. */
    boolean foundFree() {
        return foundFree;
    }

    boolean isGone() {
        return gone;
    }

    /**
     * Whether another process may take this dead one for alive: the lease has not run out when the other starts, or,
     * while the other asks, its wall clock shows a time at which the lease ran by this one's. Then the two cannot be
     * told apart without watching the lease, which a caller must not have to do whenever a lock is held.
     */
    boolean maySeemAliveTo(Visitor other) {
        boolean waited = amidFaults || answered.trueNanos - started.trueNanos > TTL_NANOS - MARGIN_NANOS;
        long lastsNanos = (waited ? STANDBY_TTLS : 1) * TTL_NANOS + MARGIN_NANOS;
        long jumpsNanos = amidFaults ? JUMPS_NANOS : 0;
        return other.started.trueNanos < ended.trueNanos + lastsNanos
                || (other.answered.wallNanos > started.wallNanos - lastsNanos - jumpsNanos
                        && other.started.wallNanos < ended.wallNanos + lastsNanos + jumpsNanos);
    }

    String obituary() {
        return this + " (dead for " + (process.time().nanos() - ended.trueNanos) / MILLI + " ms)";
    }

    private long nanosUpTo(long millis) {
        return World.nanosUpTo(random, millis);
    }

    @Override
    public String toString() {
        return process.toString();
    }
}
