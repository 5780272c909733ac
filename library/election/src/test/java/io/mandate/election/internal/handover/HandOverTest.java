package io.mandate.election.internal.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.handover.HandOverEffect.AskForTurn;
import io.mandate.election.internal.handover.HandOverEffect.Release;
import io.mandate.election.internal.handover.HandOverEffect.Resign;
import io.mandate.election.internal.handover.HandOverEffect.Resume;
import io.mandate.election.internal.handover.HandOverEffect.Stop;
import io.mandate.election.internal.handover.HandOverEffect.WakeAt;
import io.mandate.election.internal.handover.HandOverEvent.AskedToFinish;
import io.mandate.election.internal.handover.HandOverEvent.JobChanged;
import io.mandate.election.internal.handover.HandOverEvent.JobClosing;
import io.mandate.election.internal.handover.HandOverEvent.Outranked;
import io.mandate.election.internal.handover.HandOverEvent.TermBegan;
import io.mandate.election.internal.handover.HandOverEvent.TermEnded;
import io.mandate.election.internal.handover.HandOverEvent.TermWorkChanged;
import io.mandate.election.internal.handover.HandOverEvent.Tick;
import io.mandate.election.internal.handover.JobActivity.Kind;
import io.mandate.election.internal.time.Moment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandOverTest {
    private final HandOver handOver = new HandOver();
    private Moment now = at(0);

    private static Moment at(long seconds) {
        return new Moment(0, 0).plusNanos(seconds * 1_000_000_000);
    }

    private static Instant due(long seconds) {
        return at(seconds).wallTime();
    }

    private static JobChanged job(String name, Kind kind, long dueSeconds) {
        return new JobChanged(name, new JobActivity(kind, due(dueSeconds)));
    }

    private static JobChanged job(String name, Kind kind) {
        return job(name, kind, 0);
    }

    /** Sends events as a driver does, with a tick only if they ask for one, and returns the other effects. */
    private List<HandOverEffect> after(HandOverEvent... events) {
        List<HandOverEffect> effects = new ArrayList<>();
        for (HandOverEvent event : events) {
            effects.addAll(handOver.on(event, now));
        }
        if (effects.remove(new WakeAt(now))) {
            effects.addAll(handOver.on(new Tick(), now));
        }
        return effects;
    }

    /** Leads with the idle jobs a and b since second 0; it is second 10. */
    private void lead() {
        assertThat(after(job("a", Kind.IDLE), job("b", Kind.IDLE), new TermBegan()))
                .isEmpty();
        now = at(10);
    }

    @Test
    void runsBeginOnlyInATerm() {
        assertThat(handOver.allows("a", due(0))).isFalse();
        lead();
        assertThat(handOver.allows("a", due(10))).isTrue();
        assertThat(after(new TermEnded())).containsExactly(new Release());
        assertThat(handOver.allows("a", due(10))).isFalse();
    }

    @Test
    void eventsAskForOneTickAndHaveNoOtherEffect() {
        lead();
        assertThat(handOver.on(new AskedToFinish(), now)).containsExactly(new WakeAt(now));
        assertThat(handOver.on(new JobClosing("a"), now)).isEmpty();
        assertThat(handOver.on(new Tick(), now)).containsExactly(new Stop("a"), new Release());
    }

    @Test
    void aTermWithJobsLastsThreeSecondsBeforeItIsHandedOver() {
        lead();
        now = at(1);
        assertThat(after(new Outranked(true))).containsExactly(new WakeAt(at(3)));
        assertThat(handOver.allows("a", due(2))).isTrue();
        now = at(3);
        assertThat(after(new Tick())).containsExactly(new Resign(), new Release());
    }

    @Test
    void aTermWithoutJobsIsHandedOverAtOnceAndReleasedWhenItsWorkHasReturned() {
        assertThat(after(new TermBegan(), new TermWorkChanged(true), new Outranked(true)))
                .containsExactly(new Resign());
        assertThat(after(new TermWorkChanged(false))).containsExactly(new Release());
    }

    @Test
    void otherJobsGoOnOnlyWhileARunIsOwed() {
        lead();
        assertThat(after(job("a", Kind.RUNNING, 9), new Outranked(true))).isEmpty();
        assertThat(handOver.allows("b", due(11))).isTrue();

        assertThat(after(job("b", Kind.RUNNING, 11), job("a", Kind.IDLE))).isEmpty();
        assertThat(handOver.allows("a", due(10))).isTrue();
        assertThat(handOver.allows("a", due(12))).isFalse();

        assertThat(after(job("a", Kind.HELD, 12), job("b", Kind.IDLE))).containsExactly(new Resign(), new Release());
    }

    @Test
    void aJobThatDoesNotKnowItsSlotsYetIsWaitedFor() {
        lead();
        assertThat(after(job("a", Kind.READING), new Outranked(true))).isEmpty();
        assertThat(after(job("a", Kind.IDLE))).containsExactly(new Resign(), new Release());
    }

    @Test
    void heldJobsResumeWhenTheHandOverIsCalledOff() {
        lead();
        after(job("a", Kind.RUNNING, 9), new Outranked(true));
        assertThat(after(job("b", Kind.RUNNING, 11), job("a", Kind.HELD, 12))).isEmpty();
        assertThat(after(new Outranked(false))).containsExactly(new Resume("a"));
    }

    @Test
    void noRunBeginsWhileTheCandidateResignsUnlessARunIsStuck() {
        lead();
        assertThat(after(job("a", Kind.RUNNING, 9), new AskedToFinish())).isEmpty();
        assertThat(handOver.keepsLeading()).isFalse();
        assertThat(after(job("b", Kind.HELD, 9), new Outranked(false))).isEmpty();
        assertThat(handOver.allows("b", due(9))).isFalse();

        assertThat(after(job("a", Kind.STUCK, 9))).containsExactly(new Resume("b"));
        assertThat(after(job("b", Kind.IDLE), job("a", Kind.IDLE))).containsExactly(new Release());
        assertThat(after(new TermEnded())).as("a term is released once").isEmpty();
    }

    @Test
    void theNextTermWaitsForALateRunUntilThatIsStuck() {
        lead();
        assertThat(after(job("a", Kind.RUNNING), new TermEnded(), job("a", Kind.LATE)))
                .isEmpty();
        assertThat(after(job("a", Kind.LATE_AND_STUCK))).containsExactly(new Release());

        assertThat(after(new TermBegan(), new AskedToFinish())).containsExactly(new Release());
    }

    @Test
    void aClosingJobBeginsNoRunAndStopsWhenItHasNone() {
        lead();
        assertThat(after(job("a", Kind.LATE_AND_STUCK), new JobClosing("a"))).isEmpty();
        assertThat(handOver.allows("a", due(0))).isFalse();
        assertThat(handOver.allows("b", due(0))).isTrue();
        assertThat(after(job("a", Kind.READING))).isEmpty();
        assertThat(after(job("a", Kind.IDLE))).containsExactly(new Stop("a"));

        after(job("a", Kind.IDLE));
        assertThat(handOver.allows("a", due(0))).as("the name is free again").isTrue();
    }

    @Test
    void aFollowerAsksForATurnWhileOneOfItsJobsWantsOne() {
        assertThat(after(job("a", Kind.ASKING_FOR_TURN))).containsExactly(new AskForTurn(true));
        assertThat(after(job("b", Kind.ASKING_FOR_TURN), job("a", Kind.IDLE))).isEmpty();
        assertThat(after(new TermBegan(), job("b", Kind.READING))).containsExactly(new AskForTurn(false));
    }

    @Test
    void aTermCannotBeginWithinATerm() {
        lead();
        assertThatThrownBy(() -> after(new TermBegan()))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("from Leading");
    }
}
