package io.mandate.formats;

import static io.mandate.formats.library.HandOverFixture.JOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.JobStatus;
import io.mandate.formats.library.JobsFixture;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The present library leads an election that a release has moved to the inherited store, without the move's source. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HandOverTest extends OnReleasedKeys {
    HandOverTest() {
        super("hand-over");
    }

    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void anElectionThatWasHandedOverRunsItsJobsWhileAllElseCountsAsHeld(Release release) throws IOException {
        load(release);
        endTheLeasesOfTheRelease();
        assertThat(keys).anyMatch(key -> key.value().contains("\nall-held"));
        Election present = JobsFixture.candidate(store, runtime, "present", 1);

        JobsFixture.job(present, JOB).startRuns(run -> {});
        present.jobs().runNow(JOB).join();

        JobStatus after = JobsFixture.await(present.jobs(), JOB, job -> job.runs() > 1);
        assertThat(after.lastRun().orElseThrow().requested()).isTrue();
    }
}
