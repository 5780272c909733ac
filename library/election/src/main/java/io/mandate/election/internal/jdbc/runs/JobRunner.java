package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.Run;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.spi.jdbc.JobTenant;
import io.mandate.election.spi.jdbc.ThreadScope;
import java.sql.Connection;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the work of one exactly-once job, with the calling thread as the run's own, and tells the schedule why a run has
 * failed. Thread-safe.
 *
 * @param preparation runs before each run, and throws a {@link GuardException} if the database fails
 * @param inNewTransaction runs work with the connection of a new transaction, which commits unless the work throws
 * @param tenant gives the tenant to which such a transaction would go now
 * @param saysNothingWasSent tests the exception of a piece that runs at most once
 */
public record JobRunner(
        Runnable preparation,
        GuardedAction<GuardedAction<Connection>> inNewTransaction,
        Supplier<JobTenant> tenant,
        RunFailures.Refusals refusals,
        Predicate<Exception> saysNothingWasSent) {
    /** Whether this thread is the own thread of a run. */
    public static boolean isRunning() {
        return RunThread.ownRun() != null;
    }

    /** Declares that this thread's writes leave the guards on purpose, until the scope is closed. */
    public static ThreadScope enterUnguarded() {
        return RunThread.enterUnguarded();
    }

    /** Returns the exception that refuses a write of this thread's run, which is meant for another tenant. */
    public static GuardException refuseForTenant(String write, String tenants) {
        return Objects.requireNonNull(RunThread.ownRun(), "this thread has no run")
                .refuseForTenant(write, tenants);
    }

    /** Runs work in one fenced transaction, unless the slot has committed before. */
    public void whole(Run run, JobDatabase database, GuardedAction<Connection> work) throws Exception {
        watch(new RunFence(run, database, false, refusals), units -> units.once(run.operationId(), work));
    }

    /** Runs work outside any transaction, and fences each transaction that the work begins. */
    public void inPieces(Run run, JobDatabase database, GuardedAction<RunPieces> work) throws Exception {
        watch(new RunFence(run, database, true, refusals), units -> {
            RunPieces pieces = new RunPieces(units, tenant, saysNothingWasSent);
            try {
                work.run(pieces);
            } catch (RunPieces.Stop stopped) {
                throw stopped.reason;
            }
            pieces.requireComplete();
        });
    }

    private void watch(RunFence fence, GuardedAction<RunUnits> work) throws Exception {
        try {
            RunSignals.of(fence.run).ifPresent(RunSignals::countsOnce);
            fence.database.predecessors.endIfPoolIsExhausted(fence.run.term());
            prepare(fence);
            try (var _ = RunThread.enterAsOwnThread(fence, RunBorrowing::connect)) {
                work.run(new RunUnits(fence, inNewTransaction));
            }
        } catch (Exception failure) {
            // Look for the real cause first: frameworks wrap a refusal in their own exceptions, and report a session
            // that a successor has ended as a failed rollback.
            fence.failures.requireNoRefusal();
            requireTerm(fence.run, failure);
            if (!(failure instanceof TermEndedException)) {
                RunThread.unwatched(Executors.callable(() -> fence.failures.requireNoSuccessor(failure)));
            }
            throw fence.failures.explained(failure, fence.unit() != null);
        } finally {
            fence.end();
        }
        fence.failures.requireNoRefusal();
    }

    private void prepare(RunFence fence) {
        try {
            preparation.run();
        } catch (GuardException failure) {
            fence.failures.failedToBegin();
            throw failure;
        }
    }

    private static void requireTerm(Run run, Exception failure) {
        try {
            run.term().requireValid(Duration.ZERO);
        } catch (TermEndedException over) {
            if (!(failure instanceof GuardException || failure instanceof TermEndedException)) {
                over.addSuppressed(failure);
                throw over;
            }
        }
    }
}
