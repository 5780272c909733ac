package io.mandate.formats;

import static io.mandate.formats.library.JobsFixture.ELECTION;
import static io.mandate.formats.library.ProgressFixture.HANDED_OVER;
import static io.mandate.formats.library.ProgressFixture.PARTITIONS;
import static io.mandate.formats.library.ProgressFixture.REQUESTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.formats.library.JobsFixture;
import io.mandate.formats.library.ProgressFixture;
import io.mandate.formats.node.KeyDump;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The present library goes on with the positions, losses, hand-overs and requests in a release's records of jobs. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProgressTest extends OnReleasedKeys {
    ProgressTest() {
        super("progress");
    }

    @ParameterizedTest
    @EnumSource(from = "SEVENTH")
    void progressIsReportedAsTheReleaseReportedIt(Release release) throws IOException {
        load(release);

        assertThat(namesOfLines(keys)).contains("shared-request-1", "position-1", "lost-1", "hand-overs-1");
        assertThat(ProgressFixture.describe(store)).hasSize(3).isEqualTo(release.lines("progress/expected.txt"));
    }

    @ParameterizedTest
    @EnumSource(from = "SEVENTH")
    void aRequestRunsAsOneSlotInAllPartitions(Release release) throws IOException {
        load(release);
        Instant slot = Jobs.of(store, ELECTION)
                .progress(REQUESTED)
                .join()
                .openRequest()
                .orElseThrow();

        assertThat(runEachPartition(REQUESTED))
                .hasSize(PARTITIONS)
                .allMatch(run -> run.requested() && run.slot().equals(slot));
    }

    /** No method reports the hand-overs, which are left out when the attempts of a slot are counted. */
    @ParameterizedTest
    @EnumSource(from = "SEVENTH")
    void aHandOverOfTheReleaseCostsNoAttempt(Release release) throws IOException {
        load(release);
        endTheLeasesOfTheRelease();
        Jobs jobs = Jobs.of(store, ELECTION);

        JobsFixture.job(JobsFixture.candidate(store, runtime, "present", 1), HANDED_OVER)
                .partitions(PARTITIONS)
                .attemptsMax(2)
                .startRuns(run -> {
                    if (run.attempt() == 2) {
                        throw new IllegalStateException("no paper");
                    }
                });

        JobsFixture.await(jobs, HANDED_OVER, job -> job.runs() == 2 * PARTITIONS);
        assertThat(lastRuns(HANDED_OVER))
                .allMatch(run -> run.attempt() == 3 && run.result() == JobRun.Result.SUCCEEDED);
    }

    private List<JobRun> runEachPartition(String name) {
        endTheLeasesOfTheRelease();
        Jobs jobs = Jobs.of(store, ELECTION);
        long before = jobs.status(name).join().runs();
        ProgressFixture.startPartitioned(JobsFixture.candidate(store, runtime, "present", 1), name, run -> {});
        JobsFixture.await(jobs, name, job -> job.runs() == before + PARTITIONS);
        return lastRuns(name);
    }

    private List<JobRun> lastRuns(String name) {
        return Jobs.of(store, ELECTION).partitions(name).join().stream()
                .map(JobStatus::lastRun)
                .map(run -> run.orElseThrow())
                .toList();
    }

    private static List<String> namesOfLines(List<KeyDump.Key> keys) {
        return keys.stream()
                .flatMap(key -> key.value().lines())
                .map(line -> line.replaceFirst("\t.*", ""))
                .toList();
    }
}
