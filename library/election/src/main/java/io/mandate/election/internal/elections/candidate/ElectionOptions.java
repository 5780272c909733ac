package io.mandate.election.internal.elections.candidate;

import io.mandate.election.Schedule;
import io.mandate.election.internal.elections.candidacy.CandidacyOptions;
import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.elections.queue.Names;
import java.time.Duration;
import java.util.OptionalInt;

/** The settings of one candidate, validated. */
public record ElectionOptions(
        String name,
        String candidate,
        int priority,
        int weight,
        OptionalInt essentialWeight,
        Duration drainTimeout,
        boolean releasesWhenDrainTimesOut,
        int historyLength,
        boolean leavesAtShutdown) {
    static final int NAME_BYTES_MAX = Names.ELECTION_BYTES_MAX;
    static final int CANDIDATE_BYTES_MAX = 128;
    static final int HISTORY_LENGTH_MAX = TermHistory.LENGTH_MAX;
    public static final int HISTORY_LENGTH_DEFAULT = 50;
    public static final Duration DRAIN_TIMEOUT_DEFAULT = Duration.ofSeconds(30);
    private static final Duration DRAIN_TIMEOUT_MAX = Duration.ofDays(1);

    public ElectionOptions {
        Names.requireElection(name);
        Names.requireText("name of a candidate", candidate, CANDIDATE_BYTES_MAX);
        if (priority < 0 || priority > CandidacyOptions.PRIORITY_MAX) {
            throw new IllegalArgumentException("a priority of " + priority + " is not between 0 and "
                    + CandidacyOptions.PRIORITY_MAX + ": the default is 0, and a higher priority leads first");
        }
        if (weight < 0 || weight > CandidacyOptions.WEIGHT_MAX) {
            throw new IllegalArgumentException(
                    "a weight of " + weight + " is not between 0 and " + CandidacyOptions.WEIGHT_MAX
                            + ": set it to the number of kinds of work that this candidate can run");
        }
        if (essentialWeight.orElse(0) < 0 || essentialWeight.orElse(0) > weight) {
            throw new IllegalArgumentException("an essential weight of " + essentialWeight.orElse(0)
                    + " is not between 0 and " + weight + ": it is a part of the weight");
        }
        if (drainTimeout.isNegative() || drainTimeout.compareTo(DRAIN_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a drain timeout of " + drainTimeout + " is not between 0 and "
                    + DRAIN_TIMEOUT_MAX + ": say how long work may take to finish when it is asked to");
        }
        if (historyLength < 0 || historyLength > HISTORY_LENGTH_MAX) {
            throw new IllegalArgumentException("a history of " + historyLength + " terms is not between 0 and "
                    + HISTORY_LENGTH_MAX + ": the store keeps it in one value, so choose a length in that range");
        }
    }

    /**
     * Checks a duration of a lock or a schedule.
     *
     * @throws IllegalArgumentException unless it is between {@code least} and {@link Schedule#PERIOD_MAX}
     */
    public static void requireDuration(String what, Duration value, Duration least) {
        if (value.compareTo(least) < 0 || value.compareTo(Schedule.PERIOD_MAX) > 0) {
            throw new IllegalArgumentException(what + " of " + value + " is not between " + least + " and "
                    + Schedule.PERIOD_MAX + ": choose a duration in that range, or leave it unset");
        }
    }

    ElectionOptions withoutHistory() {
        return new ElectionOptions(
                name,
                candidate,
                priority,
                weight,
                essentialWeight,
                drainTimeout,
                releasesWhenDrainTimesOut,
                0,
                leavesAtShutdown);
    }

    ElectionOptions ofMove(String election) {
        return new ElectionOptions(
                election,
                candidate,
                CandidacyOptions.PRIORITY_MAX,
                0,
                OptionalInt.empty(),
                drainTimeout,
                false,
                0,
                leavesAtShutdown);
    }

    ElectionOptions ofJob(String election, int itsWeight) {
        return new ElectionOptions(
                election,
                candidate,
                0,
                itsWeight,
                OptionalInt.empty(),
                drainTimeout,
                releasesWhenDrainTimesOut,
                historyLength,
                leavesAtShutdown);
    }
}
