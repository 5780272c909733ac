package io.mandate.formats;

import static io.mandate.formats.library.JobsFixture.ELECTION;
import static io.mandate.formats.library.JobsFixture.await;
import static io.mandate.formats.library.JobsFixture.job;
import static io.mandate.formats.library.UnfinishedFixture.EXTRA;
import static io.mandate.formats.library.UnfinishedFixture.FAILED;
import static io.mandate.formats.library.UnfinishedFixture.GIVEN_UP;
import static io.mandate.formats.library.UnfinishedFixture.RETRIED;
import static io.mandate.formats.library.UnfinishedFixture.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.formats.library.JobsFixture;
import io.mandate.formats.library.UnfinishedFixture;
import io.mandate.formats.node.KeyDump;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The present library goes on with the unfinished slots that a release has left in the records of jobs. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnfinishedTest extends OnReleasedKeys {
    UnfinishedTest() {
        super("unfinished");
    }

    private Jobs jobs() {
        return Jobs.of(store, ELECTION);
    }

    private Election successorOf(Release release) throws IOException {
        load(release);
        endTheLeasesOfTheRelease();
        return JobsFixture.candidate(store, runtime, "present", 1);
    }

    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void unfinishedSlotsAreReportedAsTheReleaseReportedThem(Release release) throws IOException {
        load(release);

        assertThat(UnfinishedFixture.describe(store)).hasSize(6).isEqualTo(release.lines("unfinished/expected.txt"));
    }

    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void aSlotThatWasGivenUpCanBeRetried(Release release) throws IOException {
        Election present = successorOf(release);

        jobs().retry(GIVEN_UP, lastRun(GIVEN_UP).slot()).join();

        assertSecondAttempt(present, GIVEN_UP);
        assertThat(jobs().unfinished(GIVEN_UP).join().givenUp()).isOne();
    }

    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void aRetryThatAnOperatorHasAskedForTakesPlace(Release release) throws IOException {
        assertSecondAttempt(successorOf(release), RETRIED);
    }

    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void aRequestedRunThatHasFailedIsRetried(Release release) throws IOException {
        assertSecondAttempt(successorOf(release), EXTRA);

        assertThat(lastRun(EXTRA).requested()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void aRunThatWaitedForAConnectionCostsNoAttempt(Release release) throws IOException {
        Election present = successorOf(release);
        JobRun waiting = jobs().status(WAITING).join().running().orElseThrow();

        job(present, WAITING).startRuns(run -> {});

        JobStatus after = await(jobs(), WAITING, job -> job.lastSuccess().isPresent());
        assertThat(lastRun(WAITING)).extracting(JobRun::slot, JobRun::attempt).containsExactly(waiting.slot(), 1);
        assertThat(after.failures()).isZero();
    }

    /** No method reports the tally, by which the pause doubles and the slot is given up. */
    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void aFurtherFailureIsAddedToTheTallyAndKeepsTheDeadline(Release release) throws IOException {
        Election present = successorOf(release);
        String released = tallyIn(keys);

        UnfinishedFixture.failAndClose(present, FAILED, false);

        await(jobs(), FAILED, job -> job.failures() == 2);
        assertThat(released).startsWith("tally-1\t1\t");
        assertThat(tallyIn(KeyDump.of(client))).isEqualTo(released.replace("tally-1\t1\t", "tally-1\t2\t"));
    }

    private static String tallyIn(List<KeyDump.Key> keys) {
        return keys.stream()
                .filter(key -> key.key().endsWith("/job/=" + FAILED + "/state"))
                .flatMap(key -> key.value().lines())
                .filter(line -> line.startsWith("tally-1\t"))
                .findAny()
                .orElseThrow();
    }

    private JobRun lastRun(String name) {
        return jobs().status(name).join().lastRun().orElseThrow();
    }

    /** Starts the job, which must then finish the slot of its last run. */
    private void assertSecondAttempt(Election present, String name) {
        JobStatus before = jobs().status(name).join();

        job(present, name).startRuns(run -> {});

        await(jobs(), name, job -> job.runs() > before.runs());
        assertThat(lastRun(name))
                .extracting(JobRun::slot, JobRun::attempt, JobRun::result)
                .containsExactly(before.lastRun().orElseThrow().slot(), 2, JobRun.Result.SUCCEEDED);
        assertThat(jobs().unfinished(name).join().slots()).isEmpty();
    }
}
