package io.mandate.election.internal.jobs.machine;

import io.mandate.election.internal.jobs.machine.JobState.Beginning;
import io.mandate.election.internal.jobs.machine.JobState.CheckingHolder;
import io.mandate.election.internal.jobs.machine.JobState.Claiming;
import io.mandate.election.internal.jobs.machine.JobState.Deferred;
import io.mandate.election.internal.jobs.machine.JobState.Delayed;
import io.mandate.election.internal.jobs.machine.JobState.FindingHolder;
import io.mandate.election.internal.jobs.machine.JobState.FindingLeader;
import io.mandate.election.internal.jobs.machine.JobState.Following;
import io.mandate.election.internal.jobs.machine.JobState.Held;
import io.mandate.election.internal.jobs.machine.JobState.Inheriting;
import io.mandate.election.internal.jobs.machine.JobState.Late;
import io.mandate.election.internal.jobs.machine.JobState.Noting;
import io.mandate.election.internal.jobs.machine.JobState.Outlasting;
import io.mandate.election.internal.jobs.machine.JobState.Planning;
import io.mandate.election.internal.jobs.machine.JobState.Polling;
import io.mandate.election.internal.jobs.machine.JobState.Reading;
import io.mandate.election.internal.jobs.machine.JobState.RecordingCutOff;
import io.mandate.election.internal.jobs.machine.JobState.RecordingEnd;
import io.mandate.election.internal.jobs.machine.JobState.RecordingLate;
import io.mandate.election.internal.jobs.machine.JobState.RecordingSlot;
import io.mandate.election.internal.jobs.machine.JobState.Refreshing;
import io.mandate.election.internal.jobs.machine.JobState.Registering;
import io.mandate.election.internal.jobs.machine.JobState.Retired;
import io.mandate.election.internal.jobs.machine.JobState.Running;
import io.mandate.election.internal.jobs.machine.JobState.Taking;
import io.mandate.election.internal.jobs.machine.JobState.Unready;
import io.mandate.election.internal.jobs.machine.JobState.Waiting;
import io.mandate.election.internal.jobs.machine.JobState.Watching;
import io.mandate.election.internal.jobs.machine.JobState.Yielding;
import io.mandate.election.internal.jobs.rules.JobStep;
import java.util.Map;
import java.util.Set;

/**
 * The table of legal transitions between {@link JobState}s, against which every change of state is checked. In
 * addition, a job may always stay in its state, or enter one of the starting states in {@link #ROLE}.
 */
final class Transitions {
    /**
     * The states that a job may enter from any state, because it starts over. That happens when a term begins or ends,
     * when the job is closed, and when another term has written its records.
     */
    static final Set<Class<?>> ROLE = Set.of(Following.class, Reading.class, Retired.class);

    /** The states that a leader without a run can enter, as {@code JobRules} decides. */
    static final Set<Class<?>> STEP =
            Set.of(Waiting.class, Refreshing.class, Planning.class, Noting.class, Held.class, Beginning.class);

    static final Map<Class<?>, Set<Class<?>>> TABLE = Map.ofEntries(
            from(Unready.class, Delayed.class),
            from(Delayed.class, Following.class, Reading.class),
            // A follower watches.
            from(Following.class, Polling.class, Deferred.class),
            from(Polling.class, Following.class, Registering.class, FindingLeader.class),
            from(Registering.class, Following.class, FindingLeader.class),
            from(FindingLeader.class, Following.class, FindingHolder.class),
            from(FindingHolder.class, Following.class),
            // A leader takes the job, and waits for a slot.
            from(Deferred.class, Reading.class),
            from(Reading.class, Taking.class, CheckingHolder.class),
            from(CheckingHolder.class, Taking.class, Yielding.class),
            from(Yielding.class, Reading.class),
            from(Taking.class, JobStep.class),
            from(Waiting.class, JobStep.class),
            from(Refreshing.class, JobStep.class),
            from(Planning.class, JobStep.class),
            from(Noting.class, JobStep.class),
            from(Held.class, Reading.class),
            // It runs the slot.
            from(Beginning.class, Claiming.class, Running.class, RecordingLate.class, JobStep.class),
            from(Claiming.class, Running.class, Held.class, RecordingLate.class),
            from(
                    Running.class,
                    RecordingEnd.class,
                    RecordingCutOff.class,
                    Late.class,
                    Outlasting.class,
                    RecordingLate.class),
            from(RecordingEnd.class, RecordingSlot.class, RecordingLate.class, JobStep.class),
            from(RecordingSlot.class, JobStep.class),
            from(RecordingCutOff.class, RecordingLate.class, JobStep.class),
            from(Late.class, Following.class, Reading.class, RecordingLate.class),
            // A lasting run goes on after its term.
            from(Outlasting.class, Watching.class, RecordingLate.class),
            from(Watching.class, Outlasting.class, Inheriting.class, Late.class, RecordingLate.class),
            from(Inheriting.class, Running.class, Watching.class, Outlasting.class, Late.class, RecordingLate.class),
            from(RecordingLate.class, Following.class, Reading.class),
            from(Retired.class, Following.class));

    private Transitions() {}

    /** Returns a row of the table. In {@code next}, {@code JobStep.class} stands for all states of {@link #STEP}. */
    private static Map.Entry<Class<?>, Set<Class<?>>> from(Class<?> state, Class<?>... next) {
        return Map.entry(state, Set.of(next));
    }

    static void require(JobState from, JobState to) {
        Set<Class<?>> listed = TABLE.getOrDefault(from.getClass(), Set.of());
        Class<?> next = to.getClass();
        boolean isStep = STEP.contains(next) && listed.contains(JobStep.class);
        if (next != from.getClass() && !ROLE.contains(next) && !listed.contains(next) && !isStep) {
            throw new AssertionError("a job cannot go from " + from + " to " + to);
        }
    }
}
