package io.mandate.election.internal.job;

import io.mandate.election.internal.schedule.JobRecord;
import io.mandate.election.internal.schedule.SlotRecord;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The last slot that this candidate has run. A store can lose acknowledged writes, in a failover to an asynchronous
 * standby or a restore; the candidate then goes on after this slot, and not after the stored one. Runs on the loop.
 */
final class OwnRun {
    private @Nullable SlotRecord last;
    private @Nullable SlotRecord before;

    void began(SlotRecord claim) {
        before = last;
        last = claim;
    }

    void ended(SlotRecord end) {
        last = end;
    }

    /** A guard has refused the run, so a move may bring a record in which its slot is still due. */
    void refused() {
        last = before;
    }

    /** The leader has decided on this record. If it is behind the run, the clock was set back, and the clock counts. */
    void decided(JobRecord job) {
        if (isAheadOf(job)) {
            last = null;
        }
    }

    boolean isAheadOf(JobRecord job) {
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
