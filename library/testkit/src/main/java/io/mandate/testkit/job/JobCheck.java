package io.mandate.testkit.job;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Term;
import io.mandate.election.internal.Proxies;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Checks that a job has its effect once, wherever its leader stops.
 *
 * <p>Each statement and each commit on an {@linkplain #observe(DataSource) observed} data source is a step, and so is
 * the work of a piece that has no transaction. Before each step, and after the last one, the check pauses the leader,
 * lets a successor run the same slot, wakes the leader, and runs your assertion. It does the same with a crash. The old
 * leader still believes in its term, so only the database can refuse it.
 *
 * <p>Unless the job is {@linkplain CheckedJob#perInstance made for each instance}, leader and successor share its
 * objects, which real instances do not. The check suspects that a shared object has influenced the successor if the
 * successor waits outside the database, or leaves out a write although the database has answered as usual. It then
 * throws an {@link AssertionError} that begins with "cannot judge", unless the job's guards or its idempotent writes
 * make that harmless.
 *
 * <p>The check also fails a job that takes one of Mandate's locks, and goes on with a snapshot from before the lock.
 *
 * <p>Steps on other threads count for the run that is active, so nothing else may use these data sources meanwhile. A
 * crash makes all further statements fail; unlike a real one, it lets {@code catch} and {@code finally} blocks run.
 * This class is thread-safe, and runs one check at a time.
 *
 * @apiNote For applications with jobs.
 */
public final class JobCheck {
    /**
     * The statistics of a check that has passed.
     *
     * @param steps the number of steps in one undisturbed run, including the steps of its guard
     * @param trials the number of pauses and crashes
     * @param waits the number of pauses in which the successor was blocked, for example by the leader's locks, so that
     *     the check woke the leader before the successor had finished
     */
    public record Report(int steps, int trials, int waits) {}

    private final AtomicReference<@Nullable Instance> active = new AtomicReference<>();

    /** Creates a check that observes no data source yet. */
    public JobCheck() {}

    /** Returns the data source that the job and its guard must use in place of the given one. */
    public DataSource observe(DataSource dataSource) {
        return Proxies.of(DataSource.class, (method, arguments) -> {
            Object result = Proxies.forward(dataSource, method, arguments);
            return result instanceof Connection connection ? observe(connection) : result;
        });
    }

    /** Observes a connection that was just opened. This is for frameworks that wrap data sources themselves. */
    public Connection observe(Connection connection) {
        Instance owner = ownerOfThisThread();
        return owner == null ? connection : new ObservedConnection(connection, owner).proxy;
    }

    /**
     * Reports work that this thread has done under a lock. This is for frameworks that know the work's transaction and
     * its cached entities. The report replaces the check's own verdict on that lock.
     *
     * @param lock the name of the lock
     * @param staleWork a description of the work if it used a snapshot or entities from before the lock, and otherwise
     *     null
     */
    public void observeLock(String lock, @Nullable String staleWork) {
        Instance owner = ownerOfThisThread();
        if (owner != null) {
            owner.locks.judged(lock, staleWork);
        }
    }

    private @Nullable Instance ownerOfThisThread() {
        Instance own = Instance.ofThread();
        return own == null ? active.get() : own;
    }

    /**
     * Runs the check with terms of the election {@code job-check}. No other election may write to the job's resources.
     * The check assumes that the job has the settings of {@link io.mandate.election.job.JdbcJob#start}.
     *
     * @param job the job, with at most 1,000 steps. Each trial gives it a new slot near the present time
     * @param setUp brings your tables and mocks to their state before a run; it runs before each trial
     * @param assertion throws unless the job has had its effect exactly once
     * @throws AssertionError if the assertion fails, or no successor completes the run. The message names the step, and
     *     the statements that have escaped the guard with their lines
     */
    public Report verify(RunWork job, Executable setUp, Executable assertion) {
        return verify(CheckedJob.of(job), setUp, assertion);
    }

    /**
     * Runs the check as {@link #verify(RunWork, Executable, Executable)} does, with the terms of your own election.
     *
     * @param name the name of the job
     * @param terms returns a later term at each call. The term may already have ended
     */
    public Report verify(String name, Supplier<Term> terms, RunWork job, Executable setUp, Executable assertion) {
        return verify(CheckedJob.of(job).name(name).terms(terms), setUp, assertion);
    }

    /**
     * Runs the check as {@link #verify(RunWork, Executable, Executable)} does, with the job's own settings. If the
     * settings do not repeat a run that failed or was aborted, the assertion must hold without the repetition.
     */
    public Report verify(CheckedJob job, Executable setUp, Executable assertion) {
        return run(job.name, new Trials(job, setUp, assertion, active::set, Trials.Promise.ONCE));
    }

    /**
     * Checks a job under a {@link io.mandate.election.job.SessionGuard}, which promises that a replaced leader commits
     * nothing, but not that a run takes effect completely and only once. So while the leader is paused or crashed, a
     * successor runs the job, your set-up undoes both runs, and the successor runs the job again. Then the leader
     * wakes. It must write nothing outside {@code Unguarded.run}, and your assertion must hold.
     *
     * <p>The terms are of the election {@code job-check}.
     *
     * @param assertion throws unless the database has the effect of exactly one run
     * @throws AssertionError as {@link #verify(RunWork, Executable, Executable)} does
     */
    public Report verifyFence(RunWork job, Executable setUp, Executable assertion) {
        return verifyFence(CheckedJob.of(job), setUp, assertion);
    }

    /**
     * Runs the check as {@link #verifyFence(RunWork, Executable, Executable)} does, with the terms of your own
     * election.
     *
     * @param terms returns a later term at each call. The term may already have ended
     */
    public Report verifyFence(String name, Supplier<Term> terms, RunWork job, Executable setUp, Executable assertion) {
        return verifyFence(CheckedJob.of(job).name(name).terms(terms), setUp, assertion);
    }

    /**
     * Runs the check as {@link #verifyFence(RunWork, Executable, Executable)} does. The job's policies do not matter,
     * because this guard does not promise that a slot completes.
     */
    public Report verifyFence(CheckedJob job, Executable setUp, Executable assertion) {
        return run(job.name, new Trials(job, setUp, assertion, active::set, Trials.Promise.FENCE));
    }

    /**
     * Runs four slots in a row, as a leader does after an outage, and then your assertion. That finds a job that takes
     * its day from the clock instead of the slot, and so books one day four times. No run is paused or crashed.
     *
     * @param period the time between two slots, at least 1 ms. The last slot is near the present time
     * @param setUp runs once, before the first slot
     * @param assertion receives the slots, oldest first, and throws unless each has had its effect
     * @throws AssertionError if a run or the assertion fails
     * @throws IllegalArgumentException if the period is too short, or the job does not catch up on its missed slots
     */
    public synchronized void verifyCatchUp(
            CheckedJob job, Duration period, Executable setUp, ThrowingConsumer<List<Instant>> assertion) {
        try {
            new MissedSlots(job, period, active::set).run(setUp, assertion);
        } catch (InterruptedException interrupted) {
            throw interruption(job.name, interrupted);
        } finally {
            active.set(null);
        }
    }

    /**
     * Runs a job once for a slot of your choice, and pauses nothing. An exactly-once job skips a slot that has
     * committed in its database before, also in an earlier test.
     *
     * @throws Exception what the job has thrown
     */
    public void run(CheckedJob job, Instant slot) throws Exception {
        job.newWork()
                .run(new Run(
                        StoppedTerm.of(job.terms.get()), job.name, Objects.requireNonNull(slot, "slot"), 1, false));
    }

    private synchronized Report run(String name, Trials trials) {
        try {
            int steps = trials.runAll();
            return new Report(steps, trials.count(), trials.waits());
        } catch (InterruptedException interrupted) {
            throw interruption(name, interrupted);
        } finally {
            active.set(null);
        }
    }

    private static AssertionError interruption(String name, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new AssertionError("the check of job '" + name + "' was interrupted", cause);
    }
}
