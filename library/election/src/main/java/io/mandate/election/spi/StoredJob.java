package io.mandate.election.spi;

import io.mandate.election.JobProgress;
import io.mandate.election.JobStatus;
import io.mandate.election.NumberedRun;
import io.mandate.election.SkippedSlots;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.internal.jobs.rules.JobFamily;
import io.mandate.election.internal.jobs.rules.PartitionRecords;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A job with its partitions as {@link io.mandate.election.Jobs} shows it, for a tool that has read the records itself.
 * This class is immutable.
 *
 * @apiNote For integrations.
 */
public final class StoredJob {
    private final JobFamily family;
    private final PartitionRecords shown;

    private StoredJob(JobFamily family) {
        this.family = family;
        this.shown = family.shown();
    }

    /**
     * Returns the view of a job that is built from its stored records.
     *
     * @param records the values under the {@linkplain KeyLayout.Job#key keys} of the job and of its partitions, by name
     * @throws IllegalArgumentException if the job's own record is missing, or a value is no record that this version
     *     can read
     */
    public static StoredJob of(String job, Map<String, String> records) {
        Map<String, JobRecord> parsed = new HashMap<>();
        records.forEach((name, text) -> parsed.put(name, JobRecordText.read(text)));
        JobFamily family = JobFamily.group(parsed).get(job);
        if (family == null) {
            throw new IllegalArgumentException("job '" + job + "' has no record among " + records.keySet());
        }
        return new StoredJob(family);
    }

    /** Returns the status of the whole job. */
    public JobStatus status() {
        return shown.status();
    }

    /** Returns the status of each partition, in the order of their indexes; empty for a job without partitions. */
    public List<JobStatus> partitions() {
        return shown.count() == 1 ? List.of() : shown.statuses();
    }

    /** Returns the {@linkplain io.mandate.election.Jobs#history history} of the whole job. */
    public List<NumberedRun> history() {
        return shown.history();
    }

    /** Returns the {@linkplain io.mandate.election.Jobs#skipped skipped slots} of the whole job. */
    public List<SkippedSlots> skipped() {
        return shown.skipped();
    }

    /** Returns the progress of the whole job. */
    public JobProgress progress() {
        return family.progress();
    }

    /** Returns the slots that are unfinished in any partition. */
    public UnfinishedSlots unfinished() {
        return family.unfinished();
    }
}
