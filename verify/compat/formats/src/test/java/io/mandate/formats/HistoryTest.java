package io.mandate.formats;

import static io.mandate.formats.library.HistoryFixture.JOB;
import static io.mandate.formats.library.HistoryFixture.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.Schedule;
import io.mandate.formats.library.HistoryFixture;
import io.mandate.formats.library.JobsFixture;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The present library goes on with the history of runs that a release has left in a job's record. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HistoryTest extends OnReleasedKeys {
    HistoryTest() {
        super("history");
    }

    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void theRunsAreReportedAsTheReleaseReportedThemAndStayAfterAnotherRun(Release release) throws IOException {
        load(release);
        endTheLeasesOfTheRelease();
        List<String> released = release.lines("history/expected.txt");
        assertThat(HistoryFixture.describe(store)).hasSize(RUNS).isEqualTo(released);

        Election present = JobsFixture.candidate(store, runtime, "present", 1);
        // By default, a run would drop the messages of a fixture that is more than a week old.
        JobsFixture.job(present, JOB).failureMessagesKept(Schedule.PERIOD_MAX).startRuns(run -> {});
        HistoryFixture.runOnRequest(present.jobs());

        // The times of the release's latest run are rounded, now that it is an earlier one.
        assertThat(HistoryFixture.describe(store))
                .hasSize(RUNS + 1)
                .endsWith(released.subList(1, RUNS).toArray(String[]::new));
    }
}
