package io.mandate.spring.boot.test;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.testkit.job.JobCheck;
import java.util.function.Supplier;
import org.junit.jupiter.api.function.Executable;

/**
 * A bean that runs a {@link JobCheck} on a {@code @GuardedJob} or {@code @LeaderScheduled} method, and observes all
 * data sources of the application. {@link AutoConfigureJobChecks} adds it to the context. This class is thread-safe.
 *
 * @since 0.1
 */
public final class JobChecks {
    private final ObservedJobs jobs;
    private final TestLeadership leadership;

    JobChecks(ObservedJobs jobs, TestLeadership leadership) {
        this.jobs = jobs;
        this.leadership = leadership;
    }

    /**
     * Pauses and crashes the job's leader at each step, lets a successor run the slot, and asserts. The test must not
     * be {@code @Transactional}, because the job has to see what the set-up has written.
     *
     * <p>A job that is {@linkplain io.mandate.spring.boot.LeaderScheduled#guarded guarded as it is} may be cut off half
     * done. It is {@linkplain JobCheck#verifyFence checked for what it promises}: the replaced leader changes nothing.
     *
     * @param job the job's name, which is {@code beanName.methodName} by default, or {@code ELECTION/NAME}
     * @param setUp brings your tables and mocks to their state before a run; it runs before each trial
     * @param assertion throws unless the job has had its effect exactly once
     * @throws AssertionError naming the step, and the statements that have escaped the guard with their lines
     */
    public JobCheck.Report verify(String job, Executable setUp, Executable assertion) {
        ObservedJobs.Job found = jobs.named(job);
        try (ContextStore store = new ContextStore();
                Election election = Election.on(store)
                        .name(found.election())
                        .shutdownHook(false)
                        .join()) {
            Supplier<Term> terms = () -> nextTerm(election);
            return found.isGuardedAsItIs()
                    ? jobs.check.verifyFence(found.name(), terms, found.work(), setUp, assertion)
                    : jobs.check.verify(found.name(), terms, found.work(), setUp, assertion);
        } finally {
            // The application needs a later term than those of the check, or guards would refuse it in the next test.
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
