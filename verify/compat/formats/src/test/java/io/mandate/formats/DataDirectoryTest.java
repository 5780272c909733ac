package io.mandate.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.formats.files.FileTrees;
import io.mandate.formats.node.ClusterFixture;
import io.mandate.formats.node.EtcdClient;
import io.mandate.formats.node.FixtureNodes;
import io.mandate.formats.node.NodeContent;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes of the present build start on what the nodes of a release have left, and go on from there. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DataDirectoryTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = "FIRST", mode = EnumSource.Mode.EXCLUDE)
    void everyNodeOfAClusterHasAllThatWasWritten(Release release) throws IOException {
        FileTrees.unzip(release.fixture("node/cluster.zip"), directory);
        try (FixtureNodes cluster = new FixtureNodes(directory)) {
            cluster.start(FixtureNodes.VOTERS, ClusterFixture.NO_SNAPSHOTS);

            for (String name : FixtureNodes.VOTERS) {
                EtcdClient root = cluster.client(name).as("root");
                assertThat(NodeContent.data(root)).as(name).isEqualTo(release.lines("node/data.txt"));
                assertThat(NodeContent.members(root)).as(name).isEqualTo(release.lines("node/members.txt"));
            }
            if (release == Release.LATEST) {
                // The header has the highest version, and a checksum follows what the release reads.
                String released = release.lines("node/hello.txt").get(0);
                assertThat(cluster.helloOf("a"))
                        .matches("01010000000000000003" + released.substring(20) + "[0-9a-f]{8}");
            }
            assertGoesOn(cluster.client("d"));
            assertThatThrownBy(() -> cluster.client("a").as("root").inGroup(2).put("new", "", 0))
                    .hasMessageContaining("space exceeded");
        }
    }

    @ParameterizedTest
    @EnumSource(names = "FIRST", mode = EnumSource.Mode.EXCLUDE)
    void aBackupIsRestoredWhole(Release release) throws IOException {
        try (FixtureNodes cluster = new FixtureNodes(directory)) {
            cluster.restore(release.fixture("node/backup"));
            assertRestored(cluster, release);
        }
    }

    @ParameterizedTest
    @EnumSource(names = "FIRST", mode = EnumSource.Mode.EXCLUDE)
    void aDirectoryThatTheReleaseHasRestoredStarts(Release release) throws IOException {
        FileTrees.unzip(release.fixture("node/restored.zip"), directory);
        try (FixtureNodes cluster = new FixtureNodes(directory)) {
            assertRestored(cluster, release);
        }
    }

    private static void assertRestored(FixtureNodes cluster, Release release) throws IOException {
        cluster.startRestored();
        assertThat(NodeContent.data(cluster.client("a").as("root"))).isEqualTo(release.lines("node/data.txt"));
        assertGoesOn(cluster.client("a"));
    }

    private static void assertGoesOn(EtcdClient anonymous) {
        EtcdClient root = anonymous.as("root");
        for (int round : ClusterFixture.ROUNDS) {
            long revision = root.all().getHeader().getRevision();
            long written = root.get(round + "/once").getKvs(0).getModRevision();
            assertThat(ClusterFixture.writeOnce(root, round))
                    .as("the answer to a repeated request")
                    .isEqualTo(written);

            EtcdClient reader = anonymous.as("reader-" + round);
            assertThat(reader.put(round + "/changed", "fourth", 0)).isEqualTo(revision + 1);
            assertThat(reader.get(round + "/changed").getKvs(0).getVersion()).isEqualTo(4);
            assertThatThrownBy(() -> reader.put(round + "/once", "", 0)).hasMessageContaining("permission denied");

            root.revoke(ClusterFixture.lease(round));
            assertThat(root.get(round + "/leased").getCount()).isZero();
        }
    }
}
