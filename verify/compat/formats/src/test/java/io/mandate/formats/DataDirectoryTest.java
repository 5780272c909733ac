package io.mandate.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.formats.files.FileTrees;
import io.mandate.formats.node.ClusterFixture;
import io.mandate.formats.node.CopyFixture;
import io.mandate.formats.node.EtcdClient;
import io.mandate.formats.node.FixtureNodes;
import io.mandate.formats.node.NodeContent;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.server.backup.BackupFile;
import io.mandate.server.backup.Restore;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.transport.PeerVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes of the present build start on what the nodes of a release have left, and go on from there. */
@Tag("slow")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.SAME_THREAD) // The ports are fixed.
class DataDirectoryTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = "FIRST", mode = EnumSource.Mode.EXCLUDE)
    void everyNodeOfAClusterHasAllThatWasWritten(Release release) throws IOException {
        FileTrees.unzip(release.fixture("node/cluster.zip"), directory);
        try (FixtureNodes cluster = new FixtureNodes(directory)) {
            cluster.start(FixtureNodes.VOTERS, ClusterFixture.NO_SNAPSHOTS);

            if (release.isAtLeast(Release.THIRD)) {
                // Checkpoints come each second, so the last one may be a little older than the release's answer.
                assertThat(cluster.client("a").as("root").remainingSeconds(ClusterFixture.lease(1)))
                        .as("an idle lease does not get its full TTL again")
                        .isLessThanOrEqualTo(Long.parseLong(release.lines("node/remaining-seconds.txt")
                                        .get(0))
                                + 2);
            }
            for (String name : FixtureNodes.VOTERS) {
                EtcdClient root = cluster.client(name).as("root");
                assertThat(NodeContent.data(root)).as(name).isEqualTo(release.lines("node/data.txt"));
                assertThat(NodeContent.members(root)).as(name).isEqualTo(release.lines("node/members.txt"));
            }
            String hello = release.lines("node/hello.txt").get(0);
            // The cluster, the member, its disk and its URL are the same. The versions and the checksum are today's.
            String identity = hello.substring(32, hello.length() - (release == Release.SECOND ? 0 : 8));
            assertThat(cluster.helloOf("a"))
                    .matches("01010000000000000003" + "4d4e44540003" + identity + "[0-9a-f]{8}");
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

    /** A forced start has a reader of its own for the log, and needs no identity. */
    @ParameterizedTest
    @EnumSource(names = "FIRST", mode = EnumSource.Mode.EXCLUDE)
    void aForcedStartReadsAllThatWasWritten(Release release) throws IOException {
        FileTrees.unzip(release.fixture("node/cluster.zip"), directory);
        Files.delete(directory.resolve("a/identity"));
        Restore.forceNewCluster(FixtureNodes.alone(directory.resolve("a")));
        try (FixtureNodes cluster = new FixtureNodes(directory.resolve("again"))) {
            cluster.restore(directory.resolve("a/before-force-new-cluster.snapshot"));
            assertRestored(cluster, release);
        }
    }

    /** Without the log and the snapshots of group 0, only the file {@code high-water} knows of the users. */
    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void aForcedStartKnowsThatTheStoreHadAuthentication(Release release) throws IOException {
        FileTrees.unzip(release.fixture("node/cluster.zip"), directory);
        FileTrees.delete(directory.resolve("a/log"));
        FileTrees.delete(directory.resolve("a/snapshots/0"));

        assertThatThrownBy(() -> Restore.forceNewCluster(FixtureNodes.alone(directory.resolve("a"))))
                .hasMessageContaining("authentication was enabled");
    }

    /** Two groups are decades ahead of the time. A restore refuses such a backup unless it finds their leads in it. */
    @ParameterizedTest
    @EnumSource(from = "THIRD")
    void aRestoreKnowsTheLeadOfARaisedRevision(Release release) throws IOException {
        BackupFile backup = BackupFile.open(release.fixture("node/backup"));
        Instant later = backup.taken().plus(Duration.ofHours(1));

        assertThatCode(() ->
                        Restore.fromBackup(backup, RestorePlan.SAFE, FixtureNodes.alone(directory), bytes -> {}, later))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "THIRD, untrusted, its data differ from those of the majority",
        "THIRD, cluster-exists, the member at http://127.0.0.1:11382 knew it with another disk",
        "FOURTH, untrusted, its data differ from those of the majority",
        "FOURTH, cluster-exists, the member at http://127.0.0.1:11382 knew it with another disk",
        "FOURTH, newer-than-cluster, the leader lacks its entry 7",
        "FIFTH, untrusted, its data differ from those of the majority",
        "FIFTH, cluster-exists, the member at http://127.0.0.1:11382 knew it with another disk",
        "FIFTH, newer-than-cluster, the leader lacks its entry 7",
        "SIXTH, untrusted, its data differ from those of the majority",
        "SIXTH, cluster-exists, the member at http://127.0.0.1:11382 knew it with another disk",
        "SIXTH, newer-than-cluster, the leader lacks its entry 7",
        "SEVENTH, untrusted, its data differ from those of the majority",
        "SEVENTH, cluster-exists, the member at http://127.0.0.1:11382 knew it with another disk",
        "SEVENTH, newer-than-cluster, the leader lacks its entry 7"
    })
    void aDirectoryThatTheReleaseHasMarkedDoesNotStart(Release release, String mark, String reason) throws IOException {
        FileTrees.unzip(release.fixture("node/restored.zip"), directory);
        Files.copy(release.fixture("node/marks/" + mark), directory.resolve("a/" + mark));
        try (FixtureNodes cluster = new FixtureNodes(directory)) {
            assertThatThrownBy(cluster::startRestored).hasMessageContaining(reason);
        }
    }

    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void aKnownCopyAnnouncesNoUrlAndTheEarlierUrlsOfAMemberAreKnown(Release release) throws IOException {
        FileTrees.unzip(release.fixture("node/restored.zip"), directory);
        Path copy = directory.resolve("a");
        for (String file : CopyFixture.FILES) {
            Files.copy(release.fixture("node/copy/" + file), copy.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }

        try (Identity identity = Identity.open(FixtureNodes.alone(copy))) {
            String own = FixtureNodes.peerUrl("a").toString();
            assertThat(identity.hello(PeerVersions.SUPPORTED, own).peerUrl()).isEmpty();
            assertThat(identity.disks().urlsOf(CopyFixture.MOVED_MEMBER)).isEqualTo(CopyFixture.URLS);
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
