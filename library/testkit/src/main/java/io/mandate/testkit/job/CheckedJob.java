package io.mandate.testkit.job;

import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Term;
import io.mandate.election.job.JobPartition;
import io.mandate.testkit.internal.StoppedTerm;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A job for a {@link JobCheck}, with the settings that decide whether a slot is repeated. Their defaults are those of
 * {@link io.mandate.election.job.JdbcJob#start}, and differ from those of a
 * {@link io.mandate.election.ScheduleBuilder}. This class is not thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public final class CheckedJob {
    private static final AtomicLong LAST_MILLIS = new AtomicLong();

    private final Supplier<RunWork> works;
    final boolean sharesObjects;
    String name = "checked";
    Supplier<Term> terms = () -> StoppedTerm.of("job-check", "instance", nextMillis());
    MissedRuns missedRuns = MissedRuns.CATCH_UP;
    FailedRuns failedRuns = FailedRuns.RETRY;
    int attemptsMax = Integer.MAX_VALUE;
    private int partitions = 1;

    private CheckedJob(Supplier<RunWork> works, boolean sharesObjects) {
        this.works = works;
        this.sharesObjects = sharesObjects;
    }

    /**
     * Returns a larger number at each call. The number follows the wall clock, so that it also grows across JVMs,
     * because a test's database can outlive its JVM.
     */
    static long nextMillis() {
        return LAST_MILLIS.updateAndGet(last -> Math.max(last + 1, System.currentTimeMillis()));
    }

    /** Returns a job whose leader and successor run the same object. */
    public static CheckedJob of(RunWork work) {
        Objects.requireNonNull(work, "work");
        return new CheckedJob(() -> work, true);
    }

    /**
     * Returns a job whose leader and successor each get an object of their own. If these objects still share anything,
     * such as a mock or a static field, the check assumes that real instances share it too.
     *
     * @param works creates the work of one instance; it is called twice before each trial
     */
    public static CheckedJob perInstance(Supplier<RunWork> works) {
        return new CheckedJob(Objects.requireNonNull(works, "works"), false);
    }

    /** Returns the work of an instance, which has all partitions and runs them one after the other. */
    RunWork newWork() {
        RunWork work = works.get();
        return partitions == 1 ? work : run -> runPartitions(work, run);
    }

    private void runPartitions(RunWork work, Run whole) throws Exception {
        Exception first = null;
        for (int index = 0; index < partitions; index++) {
            String partition = new JobPartition(whole.job(), index, partitions).name();
            Term term = StoppedTerm.in(whole.term().election() + "/jobs/" + partition, whole.term());
            try {
                work.run(new Run(term, partition, whole.slot(), whole.attempt(), whole.requested()));
            } catch (Exception failure) {
                first = first == null ? failure : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }

    /**
     * Sets the job's count of partitions; the default is 1. Each run executes all partitions, so the assertion must
     * cover them all, and their steps add up. If the work reads the count from its {@link JobPartition}, choose a small
     * count to keep the check short.
     *
     * @throws IllegalArgumentException if no job can have this count
     */
    public CheckedJob partitions(int count) {
        this.partitions = new JobPartition(name, 0, count).count();
        return this;
    }

    /** Sets the name of the job; the default is {@code checked}. */
    public CheckedJob name(String name) {
        this.name = Objects.requireNonNull(name, "name");
        return this;
    }

    /**
     * Sets the source of terms; by default they belong to the election {@code job-check}.
     *
     * @param terms returns a later term at each call. The term may already have ended
     */
    public CheckedJob terms(Supplier<Term> terms) {
        this.terms = Objects.requireNonNull(terms, "terms");
        return this;
    }

    /** Sets the job's policy for runs that were aborted; the default is {@link MissedRuns#CATCH_UP}. */
    public CheckedJob missedRuns(MissedRuns policy) {
        this.missedRuns = Objects.requireNonNull(policy, "missedRuns");
        return this;
    }

    /** Sets the job's policy for runs that have failed; the default is {@link FailedRuns#RETRY}. */
    public CheckedJob failedRuns(FailedRuns policy) {
        this.failedRuns = Objects.requireNonNull(policy, "failedRuns");
        return this;
    }

    /**
     * Sets the job's maximum number of runs of one slot; by default there is no limit.
     *
     * @throws IllegalArgumentException if the number is below 1
     */
    public CheckedJob attemptsMax(int attempts) {
        if (attempts < 1) {
            throw new IllegalArgumentException(
                    "a bound of " + attempts + " attempts is below 1: the first run of a slot counts too");
        }
        this.attemptsMax = attempts;
        return this;
    }
}
