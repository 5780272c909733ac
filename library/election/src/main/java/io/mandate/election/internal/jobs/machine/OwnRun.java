package io.mandate.election.internal.jobs.machine;

import io.mandate.election.JobRun;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Remembers in memory the last slot of a job that this candidate has run, so that it does not run the slot again if the
 * store is rolled back. A restore, or a failover to an asynchronous standby, can lose acknowledged writes. The
 * candidate then continues after the remembered slot instead of the stored one.
 */
final class OwnRun {
    private @Nullable SlotRecord last;
    private @Nullable SlotRecord before;
    /** The last run, if it has ended within its term; otherwise null. */
    private @Nullable JobRun ended;

    void began(SlotRecord claim) {
        before = last;
        last = claim;
        ended = null;
    }

    void ended(SlotRecord end, JobRun run) {
        last = end;
        ended = run;
    }

    /**
     * Forgets the last run, because its slot may rightly be due again, for example after a move. Called for a run that
     * was refused or cut off, or that has failed and may be retried.
     */
    void undone() {
        last = before;
    }

    /**
     * Forgets the run if the leader itself has moved the job's progress back to before the run's slot, as it does when
     * the clock was set back.
     */
    void decided(JobRecord job) {
        if (hasLaterSlotThan(job)) {
            last = null;
        }
    }

    boolean isAheadOf(JobRecord job) {
        return hasLaterSlotThan(job) || !withoutEndedRun(job).equals(job);
    }

    /** Removes from a rolled-back record the attempts and retries that this candidate has already finished. */
    JobRecord withoutEndedRun(JobRecord job) {
        return ended == null ? job : job.without(ended);
    }

    private boolean hasLaterSlotThan(JobRecord job) {
        return last != null && last.slot().isAfter(job.progress().through());
    }

    /** Returns the remembered slot if the store was rolled back to before its claim. */
    Optional<SlotRecord> lostFrom(Optional<SlotRecord> stored) {
        return Optional.ofNullable(last)
                .filter(own ->
                        stored.isEmpty() || own.slot().isAfter(stored.get().slot()));
    }

    /** Returns the stored slot record, or the remembered record if the store has lost that run's claim or end. */
    Optional<SlotRecord> orStored(Optional<SlotRecord> stored) {
        Optional<SlotRecord> same = Optional.ofNullable(last)
                .filter(own -> stored.equals(Optional.of(new SlotRecord(own.slot(), own.token(), Optional.empty()))));
        return lostFrom(stored).or(() -> same).or(() -> stored);
    }
}
