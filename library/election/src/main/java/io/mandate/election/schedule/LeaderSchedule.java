package io.mandate.election.schedule;

import io.mandate.election.Election;
import io.mandate.election.MissedRuns;
import io.mandate.election.store.LeaseStore;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@code election.schedule(schedule).missedRuns(policy).start(work)}
 */
@Deprecated
public final class LeaderSchedule implements AutoCloseable {
    private final Election election;

    private LeaderSchedule(Election election) {
        this.election = election;
    }

    /**
     * Runs the work by the schedule whenever the candidate leads.
     *
     * @param store the store of the election; unused
     * @param election the candidate, which is closed together with the schedule
     */
    public static LeaderSchedule start(
            LeaseStore store, Election election, Schedule schedule, Missed missed, ScheduledWork work) {
        election.schedule(schedule.current())
                .missedRuns(MissedRuns.valueOf(missed.name()))
                .start(work);
        return new LeaderSchedule(election);
    }

    /** Closes the election, and waits for a run that is in progress. */
    @Override
    public void close() {
        election.close();
    }
}
