package io.mandate.election.internal.jobs.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.JobRun;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleHealth;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.jobs.rules.JobRuns;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.spi.Frameworks;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class JobTransitionsTest {
    /** What happens, the states through which job a goes, and the effects besides requests. */
    record Story(String rule, Consumer<Script> events, String states, String effects) {
        @Override
        public String toString() {
            return rule;
        }
    }

    static final List<Story> STORIES = List.of(
            new Story(
                    "a slot runs",
                    script -> script.leading("a")
                            .second(10)
                            .answerAll()
                            .finish("a")
                            .answerAll(),
                    "Waiting Beginning Claiming Running RecordingEnd RecordingSlot Waiting",
                    "StartWork returned"),
            new Story(
                    "a job waits for its application and its delay",
                    script ->
                            script.open("a", false).on(new JobsEvent.Ready("a")).second(1),
                    "Unready Delayed Following",
                    "Campaign"),
            new Story(
                    "a job that starts in a term is taken",
                    script -> script.open("a", false)
                            .lead()
                            .on(new JobsEvent.Ready("a"))
                            .second(1)
                            .answerAll(),
                    "Unready Delayed Reading Taking Waiting",
                    "Campaign WriteListing"),
            new Story(
                    "a job that is closed never starts",
                    script -> script.open("a", false)
                            .on(new JobsEvent.Ready("a"))
                            .on(new JobsEvent.Closing("a", true))
                            .second(1),
                    "Unready Delayed Retired closed",
                    "Stop"),
            new Story(
                    "a follower registers a new job",
                    script -> script.open("a", true).second(1).answerAll(),
                    "Following Polling Registering Following",
                    "Campaign WriteListing"),
            new Story(
                    "a follower requests a hand-over",
                    script -> script.open("a", true)
                            .second(12)
                            .answerAll()
                            .second(14)
                            .answerAll(),
                    "Following Polling Registering FindingLeader Following Polling FindingLeader Following",
                    "Campaign WriteListing requestsHandOver RequestHandOver"),
            new Story(
                    "a follower leaves a paused job",
                    script -> script.open("a", true)
                            .second(1)
                            .answerAll()
                            .forget()
                            .edit(job -> job.with(job.control().pause(Instant.EPOCH)))
                            .second(12)
                            .answerAll(),
                    "Following Polling Following",
                    ""),
            new Story(
                    "a new leader takes a job that is not due after one that may be",
                    script -> script.with(Schedule.fixedRate(Duration.ofHours(1)))
                            .open("a", true)
                            .with(Schedule.fixedRate(Duration.ofSeconds(10)))
                            .open("b", true)
                            .second(1)
                            .answerAll()
                            .forget()
                            .second(10)
                            .lead()
                            .answerAll()
                            .second(11)
                            .answerAll(),
                    "Following Deferred Reading Taking Waiting",
                    "StartWork"),
            new Story(
                    "a follower checks the holder's election",
                    script -> script.open("a", true)
                            .second(1)
                            .answerAll()
                            .forget()
                            .edit(job -> job.heldBy("other", 3))
                            .second(12)
                            .answerAll(),
                    "Following Polling FindingLeader FindingHolder Following",
                    ""),
            new Story(
                    "a leader yields to another election",
                    script -> script.open("a", true)
                            .second(1)
                            .answerAll()
                            .forget()
                            .edit(job -> job.heldBy("other", 3))
                            .lead()
                            .answerAll()
                            .leaderElsewhere(0)
                            .second(3)
                            .answerAll(),
                    "Following Reading CheckingHolder Yielding Reading CheckingHolder Taking Waiting",
                    ""),
            new Story(
                    "a larger token keeps the job",
                    script -> script.open("a", true)
                            .second(1)
                            .answerAll()
                            .forget()
                            .edit(job -> job.heldBy("shop", 9))
                            .lead()
                            .answerAll(),
                    "Following Reading",
                    "storeFailed"),
            new Story(
                    "a foreign record counts as a failure",
                    script -> script.open("a", true)
                            .second(1)
                            .answerAll()
                            .forget()
                            .put("a", "x")
                            .lead()
                            .answerAll(),
                    "Following Reading",
                    "storeFailed"),
            new Story(
                    "missed slots are noted",
                    script -> script.leading("a").second(30).answerAll(),
                    "Waiting Noting Beginning Claiming Running",
                    "noted StartWork"),
            new Story(
                    "a requested run claims no slot",
                    script -> script.leading("a")
                            .edit(job -> job.with(job.control().request(Instant.EPOCH)))
                            .on(new JobsEvent.Changed("a"))
                            .answerAll()
                            .finish("a")
                            .answerAll(),
                    "Waiting Refreshing Beginning Running RecordingEnd Waiting",
                    "StartWork returned"),
            new Story(
                    "a change during a run is read afterwards",
                    script -> script.leading("a")
                            .second(10)
                            .answerAll()
                            .forget()
                            .on(new JobsEvent.Changed("a"))
                            .finish("a")
                            .answerAll(),
                    "Running RecordingEnd RecordingSlot Refreshing Waiting",
                    "returned"),
            new Story(
                    "a pause wins against the begin",
                    script -> script.leading("a")
                            .edit(job -> job.with(job.control().pause(Instant.EPOCH)))
                            .second(10)
                            .answerAll(),
                    "Waiting Beginning Waiting",
                    ""),
            new Story(
                    "a claim whose answer was lost counts",
                    script -> script.leading("a")
                            .second(10)
                            .answer("a")
                            .loseAnswer("a")
                            .second(11)
                            .answerAll(),
                    "Waiting Beginning Claiming Running",
                    "storeFailed StartWork"),
            new Story(
                    "a deleted record is written again",
                    script -> script.leading("a").delete("a").second(10).answerAll(),
                    "Waiting Beginning Claiming Running",
                    "recordDeleted WriteListing StartWork"),
            new Story(
                    "a failed claim is given up for a resignation",
                    script -> script.leading("a")
                            .second(10)
                            .answer("a")
                            .on(new JobsEvent.AskedToFinish())
                            .fail("a")
                            .endTerm(),
                    "Waiting Beginning Claiming Held Retired Following",
                    "storeFailed Release"),
            new Story(
                    "a later term that has taken the job keeps the slot from beginning",
                    script -> script.leading("a")
                            .edit(job -> job.heldBy("shop", 9))
                            .second(10)
                            .answerAll(),
                    "Waiting Beginning Retired",
                    "superseded EndTerm"),
            new Story(
                    "a job that another election has taken is left to it",
                    script -> script.leading("a")
                            .edit(job -> job.heldBy("other", 3))
                            .second(10)
                            .answerAll(),
                    "Waiting Beginning Reading CheckingHolder Yielding",
                    ""),
            new Story(
                    "a later claim ends the term",
                    script -> script.leading("a")
                            .put("a/slot", "1970-01-01T00:00:10Z 9 -")
                            .second(10)
                            .answerAll(),
                    "Waiting Beginning Claiming Retired",
                    "superseded EndTerm"),
            new Story(
                    "an earlier claim is read",
                    script -> script.leading("a")
                            .put("a/slot", "1970-01-01T00:00:10Z 3 -")
                            .second(10)
                            .answer("a")
                            .answer("a"),
                    "Waiting Beginning Claiming Reading",
                    ""),
            new Story(
                    "no run begins after the deadline",
                    script -> script.leading("a").expire().second(10),
                    "Waiting Retired",
                    ""),
            new Story(
                    "a late answer is ignored",
                    script ->
                            script.leading("a").second(10).answer("a").endTerm().answerAll(),
                    "Waiting Beginning Claiming Following",
                    "Release"),
            new Story(
                    "a held job goes on while another is stuck",
                    script -> script.leading("a", "b")
                            .second(10)
                            .answerAll()
                            .finish("a")
                            .answerAll()
                            .forget()
                            .on(new JobsEvent.AskedToFinish())
                            .second(20)
                            .on(new JobsEvent.Stuck("b")),
                    "Waiting Held Reading",
                    ""),
            new Story(
                    "a closing job is interrupted at the drain timeout",
                    script -> script.leading("a")
                            .second(10)
                            .answerAll()
                            .forget()
                            .on(new JobsEvent.Closing("a", true))
                            .second(30)
                            .finish("a", JobRun.Result.CUT_OFF, Optional.empty())
                            .answerAll(),
                    "Running RecordingCutOff Noting Held closed",
                    "Interrupt returnedUncounted noted noted Stop"),
            new Story(
                    "an end that cannot be recorded costs the term",
                    script -> script.leading("a")
                            .second(10)
                            .answerAll()
                            .forget()
                            .finish("a")
                            .on(new JobsEvent.Closing("a", true))
                            .second(30),
                    "Running RecordingEnd closed",
                    "returned Stop Resign Release"),
            new Story(
                    "the next term waits for a late run",
                    script -> script.leading("a")
                            .second(10)
                            .answerAll()
                            .forget()
                            .endTerm()
                            .finish("a"),
                    "Running Late Following",
                    "Interrupt returnedUncounted Release"),
            new Story(
                    "a stuck run keeps only its job from the next term",
                    script -> script.leading("a")
                            .second(10)
                            .answerAll()
                            .forget()
                            .endTerm()
                            .on(new JobsEvent.Stuck("a"))
                            .lead()
                            .finish("a"),
                    "Running Late Reading",
                    "Interrupt Release returnedUncounted"),
            new Story(
                    "a guard's refusal is offered to the next leader",
                    script -> script.leading("a")
                            .second(10)
                            .answerAll()
                            .forget()
                            .endTerm()
                            .finish(
                                    "a",
                                    JobRun.Result.FAILED,
                                    Optional.of(new Refusal("file", 5, 9, "", false, StoreException.class))),
                    "Running Late Following",
                    "Interrupt returnedUncounted refused Offer Release"),
            new Story(
                    "a trigger names each slot",
                    script -> script.triggered()
                            .open("a", true)
                            .lead()
                            .answerAll()
                            .second(10)
                            .answerAll()
                            .finish("a")
                            .answerAll(),
                    "Following Reading Taking Planning Noting Waiting Beginning Claiming"
                            + " Running RecordingEnd Planning Noting Waiting",
                    "Campaign WriteListing noted StartWork returned noted"),
            new Story(
                    "a run that outlasts its term is recorded without one",
                    script -> script.lastingRun()
                            .endTerm()
                            .second(12)
                            .answerAll()
                            .finish("a")
                            .answerAll(),
                    "Running Outlasting Watching Outlasting RecordingLate Following",
                    "Interrupt Release returned noted TouchListing"),
            new Story(
                    "the next term inherits a run",
                    script -> script.lastingRun()
                            .endTerm()
                            .lead()
                            .answerAll()
                            .finish("a")
                            .answer("a"),
                    "Running Outlasting Watching Inheriting Running RecordingEnd Planning",
                    "Interrupt Release returned"),
            new Story(
                    "a run is interrupted once a successor has begun another",
                    script -> script.lastingRun()
                            .endTerm()
                            .edit(JobTransitionsTest::runElsewhere)
                            .second(12)
                            .answerAll()
                            .finish("a")
                            .answerAll(),
                    "Running Outlasting Watching Late RecordingLate Following",
                    "Interrupt Release Replaced returned"),
            new Story(
                    "a successor's run ends an inheritance",
                    script -> inheriting(script)
                            .edit(JobTransitionsTest::runElsewhere)
                            .answerAll(),
                    "Running Outlasting Watching Inheriting Late",
                    "Interrupt Release Replaced"),
            new Story(
                    "a run that a successor has counted is not inherited",
                    script -> inheriting(script)
                            .edit(job -> job.with(job.progress().withRunning(Optional.empty())))
                            .answerAll(),
                    "Running Outlasting Watching Inheriting Outlasting",
                    "Interrupt Release"),
            new Story(
                    "a run ends while its term changes again",
                    script -> inheriting(script).endTerm().finish("a"),
                    "Running Outlasting Watching Inheriting Watching RecordingLate",
                    "Interrupt Release Release returned"),
            new Story(
                    "a run ends while it is inherited",
                    script -> inheriting(script).finish("a").answerAll(),
                    "Running Outlasting Watching Inheriting RecordingLate Reading" + " Taking Planning Noting Waiting",
                    "Interrupt Release returned noted TouchListing noted"),
            new Story(
                    "a lasting run returns before its term's end is known",
                    script -> script.lastingRun().expire().finish("a"),
                    "Running RecordingLate",
                    "returned"),
            new Story(
                    "a slot stays due if the term ends before its beginning is answered",
                    script -> script.triggered()
                            .leading("a")
                            .second(10)
                            .loseAnswer("a")
                            .endTerm()
                            .answerAll(),
                    "Waiting Beginning RecordingLate Following",
                    "storeFailed Release noted TouchListing"),
            new Story(
                    "a slot stays due if the term ends during its claim",
                    script -> script.triggered()
                            .leading("a")
                            .second(10)
                            .answer("a")
                            .endTerm()
                            .answerAll(),
                    "Waiting Beginning Claiming RecordingLate Following",
                    "Release noted TouchListing"),
            new Story(
                    "the end of a run is recorded after its term",
                    script -> script.lastingRun().finish("a").endTerm().answerAll(),
                    "Running RecordingEnd RecordingLate Following",
                    "returned Release noted TouchListing"),
            new Story(
                    "a cut-off is recorded after its term",
                    script -> script.lastingRun()
                            .finish("a", JobRun.Result.CUT_OFF, Optional.empty())
                            .endTerm()
                            .answerAll(),
                    "Running RecordingCutOff RecordingLate Following",
                    "returnedUncounted noted Release noted TouchListing"));

    private static Script inheriting(Script script) {
        return script.lastingRun().endTerm().lead().answer("a").answer("a");
    }

    private static JobRecord runElsewhere(JobRecord job) {
        Instant slot = Instant.ofEpochSecond(11);
        JobRun run = JobRuns.running(new JobStep.Begin(slot, 1, false), "elsewhere", slot);
        return job.heldBy("shop", Script.TOKEN + 1).with(job.progress().withRunning(Optional.of(run)));
    }

    @ParameterizedTest
    @FieldSource("STORIES")
    void hasExactlyItsStatesAndEffects(Story story) {
        Script script = new Script();
        story.events.accept(script);

        assertThat(script.states()).isEqualTo(story.states);
        assertThat(script.effects()).isEqualTo(story.effects);
    }

    @Test
    void eachTransitionOfTheTableHasAStory() {
        String anyStep = Transitions.STEP.stream().map(Class::getSimpleName).collect(Collectors.joining("|", "(", ")"));
        String told = STORIES.stream().map(Story::states).collect(Collectors.joining("\n"));

        Transitions.TABLE.forEach((from, next) -> next.forEach(to -> assertThat(told)
                .containsPattern(from.getSimpleName() + " " + (to == JobStep.class ? anyStep : to.getSimpleName()))));
        assertThatThrownBy(() -> Transitions.require(new JobState.Unready(), new JobState.Refreshing()))
                .hasMessageContaining("from Unready");
    }

    @Test
    void theHealthSaysWhatTheStateAwaits() {
        Script script = new Script().leading("a");
        Optional<Instant> slot = Optional.of(Instant.ofEpochSecond(10));

        assertThat(script.health)
                .containsEntry(
                        "a", new JobHealth(ScheduleHealth.State.WAITING, "the slot at " + slot.get(), slot, false));
        assertThat(script.second(10).fail("a").health.get("a")).matches(JobHealth::endsWithTerm);
        assertThat(script.second(11).answerAll().health)
                .containsEntry("a", new JobHealth(ScheduleHealth.State.RUNNING, "its work to return", slot, false));
    }

    /** The cut-off run leaves a claim without an end in the slot record, with the token of the leader. */
    @Test
    void aFollowerRequestsAJobThatTheLeaderHasClosedInTheMiddleOfARun() {
        Script leader = new Script()
                .leading("a", "b")
                .second(10)
                .answerAll()
                .on(new JobsEvent.Closing("a", true))
                .second(30)
                .finish("a", JobRun.Result.CUT_OFF, Optional.empty())
                .answerAll();
        assertThat(leader.stateOf("a")).isEqualTo("closed");
        assertThat(leader.machine.keepsLeading()).isTrue();

        Script follower = leader.follower().open("a", true);
        for (int second = 31; second <= 60; second++) {
            follower.second(second).answerAll();
        }

        assertThat(follower.effects()).endsWith("RequestHandOver");
    }

    @Test
    void aDefectStopsOnlyItsJob() {
        Script script = new Script()
                .leading("a", "b")
                .on(new JobsEvent.Stuck("a"))
                .second(10)
                .answerAll();

        assertThat(script.effects()).isEqualTo("Rethrow StartWork");
        assertThat(script.states()).isEqualTo("Waiting Retired");
    }

    @Test
    void aScheduleThatThrowsAroundARunLeavesNoWorkToWaitFor() {
        for (boolean atEnd : List.of(false, true)) {
            AtomicBoolean broken = new AtomicBoolean();
            Script script = new Script()
                    .with(Frameworks.schedule(after -> {
                        if (broken.get()) {
                            throw new NoClassDefFoundError();
                        }
                        return Instant.ofEpochSecond(after.getEpochSecond() / 10 * 10 + 10);
                    }))
                    .leading("a")
                    .second(10)
                    .answer("a");
            broken.set(!atEnd);
            script.answer("a");
            broken.set(true);

            assertThat((atEnd ? script.finish("a") : script).endTerm().effects())
                    .endsWith("Rethrow Release");
        }
    }
}
