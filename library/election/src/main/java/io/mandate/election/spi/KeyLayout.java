package io.mandate.election.spi;

import io.mandate.election.JobStatus;
import io.mandate.election.NumberedRun;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.internal.jobs.admin.JobAdmin;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.internal.partitions.plan.PlanKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Maps the keys of a store to its elections, workloads and jobs, for a tool that reads the keys directly, such as a
 * console. The methods that examine a key accept any string, because other programs write to the store too. This class
 * is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class KeyLayout {
    private KeyLayout() {}

    /**
     * Returns the prefix of the keys of all histories. A history stays in the store when its election has no candidates
     * left.
     */
    public static String historyPrefix() {
        return TermHistory.PREFIX;
    }

    /** Returns the key of an election's history. */
    public static String historyKey(String election) {
        return TermHistory.key(election);
    }

    /** Returns the election whose history has the given key, or an empty optional for any other key. */
    public static Optional<String> electionOfHistory(String key) {
        return TermHistory.electionOf(key);
    }

    /**
     * Returns whether a key has the form of a candidate's key. Such a key belongs to a candidate only if the key also
     * has a lease.
     */
    public static boolean canBeCandidate(String key) {
        int slash = key.lastIndexOf('/');
        return slash > 0 && CandidateKeys.canBeCandidate(key.substring(0, slash), key);
    }

    /**
     * A job of an election.
     *
     * @param election the election in which the job was started, even if the job is spread
     * @param name the name of the job; empty for a schedule that was given no name
     */
    public record Job(String election, String name) {
        /**
         * Returns the status that the job's record contains.
         *
         * @param record the value that is stored under this job's {@link #key}
         * @throws IllegalArgumentException if the value is not a job record that this version can read
         */
        public JobStatus status(String record) {
            return JobAdmin.statusOf(name, record);
        }

        /**
         * Returns the {@linkplain io.mandate.election.Jobs#history history} that the job's record contains.
         *
         * @param record the value that is stored under this job's {@link #key}
         * @throws IllegalArgumentException if the value is not a job record that this version can read
         */
        public List<NumberedRun> history(String record) {
            return JobAdmin.historyOf(record);
        }

        /**
         * Returns the {@linkplain io.mandate.election.Jobs#unfinished unfinished slots} that the job's record contains.
         *
         * @param record the value that is stored under this job's {@link #key}
         * @throws IllegalArgumentException if the value is not a job record that this version can read
         */
        public UnfinishedSlots unfinished(String record) {
            return JobAdmin.unfinishedOf(record);
        }

        /** Returns the key of the job's record. */
        public String key() {
            return new JobKeys(election, name).record();
        }

        /**
         * Returns the term that took the job last, according to the job's record.
         *
         * @param record the value that is stored under this job's {@link #key}
         * @throws IllegalArgumentException if the value is not a job record that this version can read
         */
        public Holder holder(String record) {
            return JobAdmin.holderOf(record, (its, token) -> new Holder(its.isEmpty() ? election : its, token));
        }
    }

    /**
     * A term that has taken a job.
     *
     * @param election the election of the term, which is the job's own election if the job is spread
     * @param token the fencing token of the term
     */
    public record Holder(String election, long token) {}

    /**
     * Returns the job whose record has the given key, or an empty optional for any other key. The keys of job records
     * begin with the {@link #historyPrefix}.
     */
    public static Optional<Job> jobOf(String key) {
        return JobKeys.ofRecord(key).map(keys -> new Job(keys.election(), keys.name()));
    }

    /**
     * Returns the prefixes to list for the named election or workload, in a store that cannot list all its keys. Pass
     * the keys that are found to {@link #prefixesBehind} to get further prefixes.
     */
    public static List<String> prefixesOf(String name) {
        return List.of(name + "/", historyKey(name), JobKeys.listings(name), planKey(name));
    }

    /**
     * Returns the further prefixes to list after a key was found. For a workload's plan, these are the prefixes of its
     * partitions. For a job's key in the index of an election's jobs, they are the prefixes of that job. For any other
     * key, the list is empty.
     */
    public static List<String> prefixesBehind(String key, String value) {
        Optional<JobKeys> job = JobKeys.ofListing(key);
        if (job.isPresent()) {
            String election = job.get().spreadElection();
            return List.of(job.get().record(), election + "/", historyKey(election));
        }
        if (!key.endsWith(planKey(""))) {
            return List.of();
        }
        String workload = key.substring(0, key.length() - planKey("").length());
        return IntStream.range(0, partitionsOf(value))
                .mapToObj(partition -> electionOfPartition(workload, partition))
                .flatMap(election -> Stream.of(election + "/", historyKey(election)))
                .toList();
    }

    /** Returns the prefix of the keys that record {@linkplain io.mandate.election.ElectionMove moves}. */
    public static String movePrefix() {
        return Origins.PREFIX;
    }

    /**
     * Returns a function from the name of an election to its token offset. A candidate's fencing token is the creation
     * version of its key plus this offset.
     *
     * @param moves the values of all keys that begin with the {@link #movePrefix}
     */
    public static ToLongFunction<String> tokenOffsets(List<String> moves) {
        Origins origins = Origins.ofMoves(moves);
        return election -> origins.of(election).offset();
    }

    /** Returns the key of a workload's plan. */
    public static String planKey(String workload) {
        return PlanKeys.plan(workload);
    }

    /**
     * Returns the number of partitions in a workload's plan, which is at most {@value Plan#PARTITIONS_MAX}.
     *
     * @param plan the value that is stored under the workload's {@link #planKey}; only its beginning is examined
     * @return the number of partitions, or 0 if the value is not a plan that this version can read
     */
    public static int partitionsOf(String plan) {
        return Plan.partitionsOf(plan);
    }

    /** Returns the name of the election of a partition. Partitions are numbered from 0. */
    public static String electionOfPartition(String workload, int partition) {
        return PlanKeys.election(workload, partition);
    }

    /**
     * Returns the workload that has a partition with the given election, or an empty optional if the election belongs
     * to no partition.
     *
     * @param partitions a function from the name of a workload to its number of partitions, or to 0 if there is no such
     *     workload; it is called at most once
     */
    public static Optional<String> workloadOf(String election, ToIntFunction<String> partitions) {
        return PlanKeys.partitionOf(election)
                .filter(partition -> partition.getValue() < partitions.applyAsInt(partition.getKey()))
                .map(partition -> partition.getKey());
    }
}
