package io.mandate.verify.simulation.election;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.TermListener;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A host's candidate in one election: it campaigns, works for a while when it leads, releases, and campaigns again. */
final class SimulatedCandidate implements TermListener {
    private static final long MILLI = World.MILLI;

    private final ElectionSimulation simulation;
    private final String name;
    private final VirtualScheduler process;
    private final RandomGenerator random;
    private final LeaseStore store;
    private final VirtualExecutor threads;
    private final Executor executor;
    private @Nullable Election election;
    private @Nullable CompletableFuture<Void> left;
    /** The token of the term whose begin, but not yet end, was reported to the listener; 0 for none. */
    private long reported;

    /** @param name of the election */
    SimulatedCandidate(
            ElectionSimulation simulation,
            String name,
            VirtualScheduler process,
            LeaseStore store,
            RandomGenerator random) {
        this.simulation = simulation;
        this.name = name;
        this.process = process;
        this.random = random;
        this.store = store;
        this.threads = new VirtualExecutor(process, 2 * MILLI, random);
        this.executor = simulation.planted() == PlantedElectionFault.CALLBACKS_ON_THE_LOOP ? process::execute : threads;
    }

    void join() {
        if (left != null) {
            return;
        }
        election = process.election(store, random.nextLong())
                .name(name)
                .candidate(process.toString())
                .ttl(World.TTL)
                .earlyTakeOver(simulation.takeOvers().grace(process))
                .driftBound(World.DRIFT_BOUND)
                .priority(random.nextInt(4) == 0 ? random.nextInt(3) : 0)
                .historyLength(simulation.historyLength(name))
                .drainTimeout(Duration.ofSeconds(2))
                .executor(executor)
                .listener(this)
                .join();
        campaign(election);
    }

    private void campaign(Election on) {
        if (left != null || on != election) {
            return;
        }
        on.lead().whenComplete((leadership, failure) -> {
            if (leadership != null) {
                begin(on, leadership);
            } else {
                threads.after(nanosUpTo(500), () -> campaign(on));
            }
        });
    }

    void resign() {
        if (election != null) {
            simulation.trace().event(this, "is asked to resign from %s", name);
            election.resign();
        }
    }

    void leave() {
        left = election == null ? CompletableFuture.completedFuture(null) : election.closeAsync();
    }

    boolean hasLeft() {
        return left != null && left.isDone();
    }

    void checkLeft() {
        if (!hasLeft()) {
            simulation.violated("E7: " + process + " was closed, but has not left");
        }
        if (reported != 0) {
            simulation.violated("E6: the end of term " + reported + " of " + process + " was never reported");
        }
    }

    private void begin(Election on, Leadership leadership) {
        requireOffLoop("a term is handed over");
        simulation.began(process, leadership.term());
        long endNanos = simulation.time().nanos() + nanosUpTo(simulation.workMillisMax());
        if (simulation.planted() == PlantedElectionFault.RELEASED_BEFORE_DRAINED) {
            leadership.term().resignRequested().thenRun(() -> releaseTooEarly(leadership.term()));
        }
        work(on, leadership, endNanos);
    }

    private void releaseTooEarly(Term term) {
        store.list(name + "/", 100)
                .thenAccept(entries -> entries.stream()
                        .filter(entry -> entry.creation() == term.token())
                        .forEach(entry -> store.delete(entry.key(), entry.creation())));
    }

    /** Does one step of the work, and schedules the next. */
    private void work(Election on, Leadership leadership, long endNanos) {
        Term term = leadership.term();
        try {
            long askedNanos = simulation.time().nanos();
            term.requireValid(Duration.ZERO);
            simulation.acts(process, term, askedNanos);
        } catch (TermEndedException over) {
            checkEndIsReported(term, 10);
            finish(on, leadership);
            return;
        }
        boolean done =
                simulation.time().nanos() >= endNanos || (term.resignRequested().isDone() && random.nextInt(10) == 0);
        if (done) {
            finish(on, leadership);
        } else {
            threads.after(nanosUpTo(simulation.stepMillisMax()), () -> work(on, leadership, endNanos));
        }
    }

    /**
     * The work reads the clock itself, so it can notice the end of its term before the loop has reported it. The
     * process has 100 ms for that, in steps, so that a pause uses up only one.
     */
    private void checkEndIsReported(Term term, int stepsLeft) {
        if (term.ended().isDone()) {
            return;
        }
        if (stepsLeft == 0) {
            simulation.violated("E4: " + term + " is over, but its end was not reported");
        } else {
            threads.after(10 * MILLI, () -> checkEndIsReported(term, stepsLeft - 1));
        }
    }

    /** Work takes a while to stop. */
    private void finish(Election on, Leadership leadership) {
        simulation
                .trace()
                .event(this, "finishes its work, token %d", leadership.term().token());
        threads.after(
                nanosUpTo(300),
                () -> leadership.release().thenRun(() -> threads.after(nanosUpTo(500), () -> campaign(on))));
    }

    private long nanosUpTo(long millis) {
        return random.nextLong(millis * MILLI + 1);
    }

    private void requireOffLoop(String what) {
        if (process.insideLoop()) {
            simulation.violated("E6: " + what + " on the loop of " + process);
        }
    }

    @Override
    public void began(Term term) {
        requireOffLoop("a listener is called");
        if (reported != 0) {
            simulation.violated("E6: " + process + " is notified of " + term + " before the end of term " + reported);
        }
        reported = term.token();
    }

    @Override
    public void ended(Term term, TermEnd why) {
        simulation.trace().event(this, "term %d ended: %s", term.token(), why);
        requireOffLoop("a listener is called");
        if (reported != term.token()) {
            simulation.violated("E6: " + process + " is notified of the end of " + term
                    + ", but the last begin was that of term " + reported);
        }
        reported = 0;
    }

    @Override
    public String toString() {
        return process.toString();
    }
}
