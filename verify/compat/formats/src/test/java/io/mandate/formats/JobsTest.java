package io.mandate.formats;

import static io.mandate.formats.library.JobsFixture.ELECTION;
import static io.mandate.formats.library.JobsFixture.await;
import static io.mandate.formats.library.JobsFixture.job;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.mandate.election.Election;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleHealth;
import io.mandate.formats.library.JobsFixture;
import io.mandate.formats.library.StarterWork;
import io.mandate.formats.node.KeyDump;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** The present library goes on with the jobs that a release has left in a store. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobsTest extends OnReleasedKeys {
    private final List<Instant> slots = new CopyOnWriteArrayList<>();

    JobsTest() {
        super("jobs");
    }

    private Jobs jobs() {
        return Jobs.of(store, ELECTION);
    }

    private Election present() {
        return JobsFixture.candidate(store, runtime, "present", 2);
    }

    /** Returns the job as the release has left it. */
    private JobStatus afterTheEndOf(Release release, String name) throws IOException {
        load(release);
        endTheLeasesOfTheRelease();
        return jobs().status(name).join();
    }

    private LeaderSchedule start(String name) {
        return job(present(), name).start((term, slot) -> slots.add(slot));
    }

    private static void awaitRest(LeaderSchedule schedule) {
        eventually("the job rests", () -> schedule.health().state() == ScheduleHealth.State.WAITING);
    }

    @ParameterizedTest
    @EnumSource(from = "THIRD")
    void jobsAreReportedAsTheReleaseReportedThem(Release release) throws IOException {
        load(release);

        assertThat(JobsFixture.describe(store)).hasSize(6).isEqualTo(release.lines("jobs/expected.txt"));
    }

    @ParameterizedTest
    @EnumSource(from = "THIRD")
    void aSlotThatHasRunDoesNotRunAgain(Release release) throws IOException {
        JobStatus before = afterTheEndOf(release, "done");

        awaitRest(start("done"));

        assertThat(slots).isEmpty();
        assertThat(jobs().status("done").join()).isEqualTo(before);
        assertThat(before.nextSlot())
                .contains(before.lastSuccess().orElseThrow().plus(Schedule.PERIOD_MAX));
    }

    @ParameterizedTest
    @EnumSource(from = "THIRD")
    void aPausedJobStaysPausedUntilItIsResumed(Release release) throws IOException {
        JobStatus before = afterTheEndOf(release, "paused");

        awaitRest(start("paused"));

        assertThat(slots).isEmpty();
        assertThat(jobs().resume("paused").join().runs()).isEqualTo(before.runs());
        await(jobs(), "paused", job -> job.runs() > before.runs());
    }

    @ParameterizedTest
    @EnumSource(from = "THIRD")
    void aRequestedRunTakesPlaceOnce(Release release) throws IOException {
        JobStatus before = afterTheEndOf(release, "requested");

        LeaderSchedule schedule = start("requested");

        JobStatus after = await(jobs(), "requested", job -> job.runs() > before.runs());
        awaitRest(schedule);
        assertThat(after.lastRun().orElseThrow().requested()).isTrue();
        assertThat(after.nextSlot()).isEqualTo(before.nextSlot());
        assertThat(slots).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "THIRD, failed",
        "THIRD, cut off",
        "FOURTH, failed",
        "FOURTH, cut off",
        "FIFTH, failed",
        "FIFTH, cut off",
        "SIXTH, failed",
        "SIXTH, cut off",
        "SEVENTH, failed",
        "SEVENTH, cut off"
    })
    void aRunThatDidNotSucceedGetsItsSecondAttempt(Release release, String name) throws IOException {
        JobStatus before = afterTheEndOf(release, name);
        JobRun first = before.running().or(before::lastRun).orElseThrow();

        start(name);

        JobStatus after = await(jobs(), name, job -> job.lastSuccess().isPresent());
        assertThat(slots).containsExactly(first.slot());
        assertThat(after.lastRun().orElseThrow().attempt()).isEqualTo(2);
        assertThat(after.runs()).isEqualTo(2);
        assertThat(after.failures()).isEqualTo(1);
    }

    /** The present leader has less weight than the released leader, and more than the follower. */
    @ParameterizedTest
    @CsvSource({
        "THIRD, leader",
        "THIRD, follower",
        "FOURTH, leader",
        "FOURTH, follower",
        "FIFTH, leader",
        "FIFTH, follower",
        "SIXTH, leader",
        "SIXTH, follower",
        "SEVENTH, leader",
        "SEVENTH, follower"
    })
    void aLeaderGivesWayToTheWeightOrTheTurnInAReleasedKey(Release release, String candidate) throws IOException {
        Election present = present();
        job(present, "own").start((term, slot) -> {});
        await(jobs(), "own", job -> job.runs() == 1);

        KeyDump.Key released = KeyDump.read(release.fixture("jobs/keys.jsonl")).stream()
                .filter(key -> key.lease() != 0 && key.value().equals(candidate))
                .findAny()
                .orElseThrow();
        client.grant(released.lease(), KeyDump.TTL_SECONDS);
        client.put(released.key(), released.value(), released.lease());

        eventually(
                candidate + " leads",
                () -> present.leader().join(),
                leader ->
                        leader.filter(any -> any.candidate().equals(candidate)).isPresent());
    }

    @ParameterizedTest
    @EnumSource(from = "THIRD")
    void theStarterWarnsOnlyOfWorkThatTheReleasedLeaderLacks(Release release) throws Exception {
        load(release);
        CompletableFuture<String> warning = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                warning.complete(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(StarterWork.CLASS);
        log.addAppender(appender);
        try {
            new StarterWork(store, ELECTION, JobsFixture.WORK, "added").compareIn(present());

            assertThat(warning.get()).contains("leader-lacks-work", "added").doesNotContain(JobsFixture.WORK);
        } finally {
            log.detachAppender(appender);
        }
    }
}
