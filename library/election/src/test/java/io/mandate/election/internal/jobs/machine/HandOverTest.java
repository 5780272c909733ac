package io.mandate.election.internal.jobs.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.MissedRuns;
import org.junit.jupiter.api.Test;

class HandOverTest {
    private static final JobsEvent OUTRANKED = new JobsEvent.Outranked(true);
    private static final JobsEvent CALLED_OFF = new JobsEvent.Outranked(false);

    private final Script script = new Script();

    @Test
    void aTermWithJobsLastsThreeSecondsBeforeItIsHandedOver() {
        assertThat(script.leading("a").on(OUTRANKED).second(2).effects()).isEmpty();
        assertThat(script.second(3).effects()).isEqualTo("Resign Release");
        assertThat(script.endTerm().effects()).as("a term is released once").isEmpty();
    }

    @Test
    void aHandOverCanBeCalledOffBeforeItBegins() {
        assertThat(script.leading("a").on(OUTRANKED).on(CALLED_OFF).second(3).effects())
                .isEmpty();
    }

    @Test
    void aTermWithoutJobsIsHandedOverAtOnceAndReleasedWhenItsWorkHasReturned() {
        assertThat(script.lead()
                        .on(new JobsEvent.TermWorkChanged(true))
                        .on(OUTRANKED)
                        .effects())
                .isEqualTo("Resign");
        assertThat(script.machine.keepsLeading()).isFalse();
        assertThat(script.on(new JobsEvent.TermWorkChanged(false)).effects()).isEqualTo("Release");
    }

    /** Job b begins its second run while a still owes its first, and then a is held. */
    private void finishWhatWasDue() {
        script.leading("a", "b")
                .second(10)
                .answerAll()
                .on(OUTRANKED)
                .finish("b")
                .answerAll();
        assertThat(script.second(20).answerAll().stateOf("b")).isEqualTo("Running");
        assertThat(script.finish("a").answerAll().forget().stateOf("a")).isEqualTo("Held");
    }

    @Test
    void otherJobsGoOnOnlyWhileARunIsOwed() {
        finishWhatWasDue();
        assertThat(script.finish("b").answerAll().effects()).isEqualTo("returned Resign Release");
    }

    @Test
    void aBacklogIsLeftToTheSuccessor() {
        script.with(MissedRuns.CATCH_UP)
                .leading("a")
                .second(100)
                .answerAll()
                .on(OUTRANKED)
                .forget();

        assertThat(script.finish("a").answerAll().effects()).endsWith("Resign Release");
    }

    @Test
    void twoBacklogsDoNotKeepEachOtherGoing() {
        script.with(MissedRuns.CATCH_UP)
                .leading("a", "b")
                .second(100)
                .answerAll()
                .on(OUTRANKED);
        assertThat(script.finish("a").answerAll().stateOf("a")).isEqualTo("Running");
        assertThat(script.finish("b").answerAll().forget().stateOf("b")).isEqualTo("Held");

        assertThat(script.finish("a").answerAll().effects()).endsWith("Resign Release");
    }

    @Test
    void heldJobsResumeWhenTheHandOverIsCalledOff() {
        finishWhatWasDue();
        assertThat(script.on(CALLED_OFF).answerAll().stateOf("a")).isEqualTo("Running");
    }

    @Test
    void aJobThatDoesNotKnowItsSlotsYetIsWaitedForUnlessItsStoreFails() {
        assertThat(script.open("a", true)
                        .lead()
                        .forget()
                        .second(3)
                        .on(OUTRANKED)
                        .effects())
                .isEmpty();
        assertThat(script.fail("a").effects()).isEqualTo("storeFailed Resign Release");
    }

    @Test
    void theNameOfAClosedJobIsFreeAgain() {
        script.leading("a").on(new JobsEvent.Closing("a", true));
        assertThat(script.machine.needsTerms()).isFalse();
        assertThat(script.open("a", true).second(10).answerAll().stateOf("a")).isEqualTo("Running");
    }

    @Test
    void aFollowerRequestsAHandOverWhileOneOfItsJobsWantsOne() {
        script.open("a", true).open("b", true).second(12).answerAll();
        assertThat(script.second(14).answerAll().effects()).containsOnlyOnce("RequestHandOver");
        assertThat(script.on(new JobsEvent.Closing("a", true)).effects()).isEqualTo("Stop");
        assertThat(script.lead().effects()).isEqualTo("RequestHandOver");
    }

    @Test
    void aTermCannotBeginWithinATerm() {
        assertThatThrownBy(script.lead()::lead)
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("from Leading");
    }
}
