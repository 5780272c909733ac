package io.mandate.election.internal.jobmachine;

import io.mandate.election.JobRun;
import io.mandate.election.internal.schedule.JobRecord;
import io.mandate.election.internal.schedule.SlotRecord;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The last slot that this candidate has run. A store can lose acknowledged writes, in a failover to an asynchronous
 * standby or a restore; the candidate then goes on after this slot, and not after the stored one.
 */
final class OwnRun {
    private @Nullable SlotRecord last;
    private @Nullable SlotRecord before;
    /** The last run, if it has ended within its term. */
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

    /** The run was refused or cut off, so a move may bring a record in which its slot is still due. */
    void undone() {
        last = before;
    }

    /** The leader has decided on this record. If it is behind the run, the clock was set back, and the clock counts. */
    void decided(JobRecord job) {
        if (hasLaterSlotThan(job)) {
            last = null;
        }
    }

    boolean isAheadOf(JobRecord job) {
        return hasLaterSlotThan(job) || !withoutEndedRun(job).equals(job);
    }

    /**
     * If the run was a repetition, a record that went back has its slot too, as that of an attempt that was cut off.
     */
    JobRecord withoutEndedRun(JobRecord job) {
        return ended == null ? job : job.without(ended);
    }

    private boolean hasLaterSlotThan(JobRecord job) {
        return last != null && last.slot().isAfter(job.progress().through());
    }

    /** Returns the run if the store has gone back behind its claim. */
    Optional<SlotRecord> lostFrom(Optional<SlotRecord> stored) {
        return Optional.ofNullable(last)
                .filter(own ->
                        stored.isEmpty() || own.slot().isAfter(stored.get().slot()));
    }

    /** Returns the stored slot record, or the run if the store lacks its claim or its end. */
    Optional<SlotRecord> orStored(Optional<SlotRecord> stored) {
        Optional<SlotRecord> same = Optional.ofNullable(last)
                .filter(own -> stored.equals(Optional.of(new SlotRecord(own.slot(), own.token(), Optional.empty()))));
        return lostFrom(stored).or(() -> same).or(() -> stored);
    }
}
