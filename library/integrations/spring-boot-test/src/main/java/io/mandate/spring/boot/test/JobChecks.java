package io.mandate.spring.boot.test;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.RunWork;
import io.mandate.election.Term;
import io.mandate.testkit.job.CheckedJob;
import io.mandate.testkit.job.JobCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * A bean that runs a {@link JobCheck} on a {@code @GuardedJob} or {@code @LeaderScheduled} method, and observes all
 * data sources of the application. {@link AutoConfigureJobChecks} adds it to the context. This class is thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public final class JobChecks {
    private final ObservedJobs jobs;
    private final TestLeadership leadership;

    JobChecks(ObservedJobs jobs, TestLeadership leadership) {
        this.jobs = jobs;
        this.leadership = leadership;
    }

    /**
     * Pauses and crashes the job's leader at each step, lets a successor run the slot, and then runs the assertion. The
     * test must not be {@code @Transactional}, because the job has to see what the set-up has written. The job's
     * {@code missedRuns}, {@code failedRuns} and {@code attemptsMax} apply, so the check fails if these policies drop
     * the slot.
     *
     * <p>A job that is {@linkplain io.mandate.spring.boot.LeaderScheduled#guarded session-guarded} may be aborted half
     * done. So the check only {@linkplain JobCheck#verifyFence verifies} that the replaced leader changes nothing.
     *
     * @param job the job's name, which is {@code beanName.methodName} by default, or {@code ELECTION/NAME}
     * @param setUp brings your tables and mocks to their state before a run; it runs before each trial
     * @param assertion throws unless the job has had its effect exactly once
     * @throws AssertionError if the check fails; the message names the step, and the statements that have escaped the
     *     guard with their source lines. Also thrown if the check cannot judge the job, because leader and successor
     *     share the application's beans
     */
    public JobCheck.Report verify(String job, Executable setUp, Executable assertion) {
        return verify(job, CheckedJob::of, setUp, assertion);
    }

    /**
     * Runs the check as {@link #verify} does, but assumes that the job's beans keep no state in memory, such as a flag,
     * a lock or a cache of completed work. Use this if {@code verify} cannot judge a job because of something that real
     * instances share too, such as a directory or another service.
     */
    public JobCheck.Report verifyStateless(String job, Executable setUp, Executable assertion) {
        return verify(job, work -> CheckedJob.perInstance(() -> work), setUp, assertion);
    }

    /**
     * Runs four slots in a row, as a leader does after an outage, and then the assertion. That finds a job that takes
     * its day from the clock instead of the slot, and so books one day four times.
     *
     * @param job the job's name, as for {@link #verify}
     * @param period the time between two slots, at least 1 ms. The last slot is near the present time, whatever the
     *     job's schedule says
     * @param setUp runs once, before the first slot
     * @param assertion receives the slots, oldest first, and throws unless each has had its effect
     * @throws AssertionError if a run or the assertion fails
     * @throws IllegalArgumentException if the period is too short, or the job does not catch up on its missed slots
     */
    public void verifyCatchUp(
            String job, Duration period, Executable setUp, ThrowingConsumer<List<Instant>> assertion) {
        withTerms(jobs.named(job), CheckedJob::of, checked -> {
            jobs.check.verifyCatchUp(checked, period, setUp, assertion);
            return checked;
        });
    }

    /**
     * Runs a job once for a slot of your choice, with its guard and its transactions, which your own call of its method
     * lacks. An exactly-once job skips a slot that has committed in its database before, also in an earlier test.
     *
     * @param job the job's name, as for {@link #verify}
     * @throws AssertionError if the run fails, with its exception as the cause
     */
    public void run(String job, Instant slot) {
        withTerms(jobs.named(job), CheckedJob::of, checked -> {
            try {
                jobs.check.run(checked, slot);
                return checked;
            } catch (Exception failure) {
                throw new AssertionError("job '" + job + "' has failed for the slot " + slot, failure);
            }
        });
    }

    private JobCheck.Report verify(
            String job, Function<RunWork, CheckedJob> instances, Executable setUp, Executable assertion) {
        ObservedJobs.Job found = jobs.named(job);
        return withTerms(
                found,
                instances,
                checked -> found.isSessionGuarded()
                        ? jobs.check.verifyFence(checked, setUp, assertion)
                        : jobs.check.verify(checked, setUp, assertion));
    }

    /** Runs a check with the job's settings, and with terms of the job's election. */
    private <T> T withTerms(
            ObservedJobs.Job found, Function<RunWork, CheckedJob> instances, Function<CheckedJob, T> check) {
        try (ContextStore store = new ContextStore();
                Election election = Election.on(store)
                        .name(found.election())
                        .shutdownHook(false)
                        .join()) {
            CheckedJob checked = instances
                    .apply(found.work())
                    .name(found.name())
                    .terms(() -> nextTerm(election))
                    .missedRuns(found.policies().missedRuns())
                    .failedRuns(found.policies().failedRuns())
                    .partitions(found.policies().partitions())
                    .attemptsMax(found.policies().attemptsMax());
            return check.apply(checked);
        } finally {
            // Give the application a later term than those of the check, or guards would refuse it in the next test.
            leadership.handOver(found.election());
            leadership.resume();
        }
    }

    private static Term nextTerm(Election election) {
        try (Leadership led = election.lead().join()) {
            return led.term();
        }
    }
}
