package io.mandate.formats;

import static io.mandate.formats.library.JobsFixture.ELECTION;
import static io.mandate.formats.library.PartitionsFixture.COUNT;
import static io.mandate.formats.library.PartitionsFixture.CUT_OFF;
import static io.mandate.formats.library.PartitionsFixture.JOB;
import static io.mandate.formats.library.PartitionsFixture.TENANTS;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Jobs;
import io.mandate.formats.library.JobsFixture;
import io.mandate.formats.library.PartitionsFixture;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.stores.Database;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The present library goes on with a job in partitions that a release has left in a store and in a database. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PartitionsTest extends OnReleasedKeys {
    PartitionsTest() {
        super("partitions");
    }

    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void onlyThePartitionThatWasCutOffRunsAgainAndSkipsItsPiece(Release release) throws Exception {
        load(release);
        assertThat(PartitionsFixture.describe(store))
                .hasSize(1 + COUNT)
                .isEqualTo(release.lines("partitions/expected.txt"));
        endTheLeasesOfTheRelease();
        try (Database database = Database.postgresql()) {
            database.load(release.fixture("partitions/" + PartitionsFixture.TABLES));
            assertThat(database.ledger().lines()).hasSizeLessThan(TENANTS.size());
            Set<Integer> ran = ConcurrentHashMap.newKeySet();

            PartitionsFixture.start(
                    JobsFixture.candidate(store, runtime, "present", 1),
                    database,
                    partition -> ran.add(partition.index()));

            JobsFixture.await(Jobs.of(store, ELECTION), JOB, job -> job.runs() - job.failures() >= COUNT);
            assertThat(ran).containsExactly(CUT_OFF);
            assertThat(database.ledger().lines()).containsExactlyInAnyOrderElementsOf(TENANTS);
        }
    }

    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void theCountAndTheInstancesOfTheReleaseAreKnown(Release release) throws IOException {
        load(release);
        Jobs jobs = Jobs.of(store, ELECTION);

        jobs.checkPartitions(JOB, COUNT).join();
        assertThatThrownBy(jobs.checkPartitions(JOB, COUNT + 1)::join).hasCauseInstanceOf(IllegalStateException.class);

        // The instances compute their shares from one queue, so the present one must join that of the release.
        JobsFixture.job(JobsFixture.candidate(store, runtime, "present", 1), JOB)
                .partitions(COUNT)
                .startRuns(run -> {});
        eventually(
                "both instances are in one queue",
                () -> KeyDump.of(client).stream()
                        .filter(key -> key.key().startsWith(ELECTION + "/jobs/" + JOB + "~of" + COUNT + "/"))
                        .map(KeyDump.Key::value)
                        .toList(),
                List.of("released", "present")::equals);
    }
}
