package io.mandate.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.raft.HardState;
import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.files.DirectoryLock;
import io.mandate.server.files.DurableProperties;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.identity.Identity;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MigrationTest {
    private static final String SNAPSHOT = "groups/0/snapshot/snapshot_101/";
    private static final String VOTE = "groups/0/vote/raft_meta";
    private static final String STAGE = "migration.unfinished";

    @TempDir
    Path directory;

    private int copies;

    private interface Change {
        void apply(Path dataDirectory) throws IOException;
    }

    private ReplicaOptions oldNode() throws IOException {
        return Fixtures.single(Fixtures.unpack("node", directory.resolve("copy-" + copies++)));
    }

    private static Map<String, String> migrated(ReplicaOptions node) throws IOException {
        Migration.runIfNeeded(List.of(node));
        return Fixtures.contents(node.dataDirectory());
    }

    private static Map<String, String> identity(Path dataDirectory) {
        return DurableProperties.read(dataDirectory.resolve("identity"));
    }

    private static void setIdentity(Path dataDirectory, String name, String value) {
        Map<String, String> identity = identity(dataDirectory);
        identity.put(name, value);
        DurableProperties.write(dataDirectory.resolve("identity"), identity);
    }

    private static SegmentLog logOf(ReplicaOptions node) {
        return SegmentLog.open(
                node.dataDirectory().resolve("log"),
                SegmentLogOptions.forGroups(node.settings().groups(), false));
    }

    /** Runs steps until the old files are given up. */
    private static void crashAfterCommit(ReplicaOptions node) throws IOException {
        for (Migration.Step step : new Migration(List.of(node)).steps()) {
            if ("3".equals(identity(node.dataDirectory()).get("format"))) {
                step.run();
            }
        }
    }

    @Test
    void noOldFileIsLeftAndTheDiskKeepsItsIdentity() throws IOException {
        ReplicaOptions node = oldNode();
        Map<String, String> before = identity(node.dataDirectory());
        Map<String, String> files = migrated(node);
        assertThat(files)
                .containsOnlyKeys(
                        "identity", "lock", "members", Fixtures.FIRST_SEGMENT, "snapshots/0/0000000000000065");
        before.keySet().removeAll(List.of("format", "replacing"));
        assertThat(identity(node.dataDirectory())).containsAllEntriesOf(before).containsEntry("format", "7");
        assertThat(migrated(node)).as("a second start").isEqualTo(files);
    }

    @Test
    void afterACrashAtAnyStepTheNextStartFinishesTheMigration() throws IOException {
        Map<String, String> expected = migrated(oldNode());
        int count = new Migration(List.of(oldNode())).steps().size();
        assertThat(count).isGreaterThan(5);
        for (int done = 0; done < count; done++) {
            ReplicaOptions node = oldNode();
            Map<String, String> old = Fixtures.contents(node.dataDirectory());
            for (Migration.Step step : new Migration(List.of(node)).steps().subList(0, done)) {
                step.run();
            }
            if ("3".equals(identity(node.dataDirectory()).get("format"))) {
                assertThat(Fixtures.contents(node.dataDirectory())).containsAllEntriesOf(old);
            } else {
                assertThatThrownBy(() -> Identity.open(node)).hasMessageContaining("half migrated");
            }
            assertThat(migrated(node)).as("after %d steps", done).isEqualTo(expected);
        }
    }

    @Test
    void whatAnEarlierAttemptHasWrittenIsNotTrusted() throws IOException {
        ReplicaOptions node = oldNode();
        for (String name : List.of("identity", Fixtures.FIRST_SEGMENT, "snapshots/1/0000000000000099")) {
            Path file = node.dataDirectory().resolve(STAGE).resolve(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, "half of it");
        }
        assertThat(migrated(node)).isEqualTo(migrated(oldNode()));
    }

    @Test
    void aCrashWhileTheOldFilesAreDeletedIsHarmless() throws IOException {
        ReplicaOptions node = oldNode();
        crashAfterCommit(node);
        Files.delete(node.dataDirectory().resolve(SNAPSHOT + "keyspace"));
        Files.delete(node.dataDirectory().resolve(Fixtures.FIRST_SEGMENT));
        assertThat(migrated(node)).isEqualTo(migrated(oldNode()));
    }

    @Test
    void theOldFilesStayIfTheNewOnesWereRemoved() throws IOException {
        ReplicaOptions node = oldNode();
        crashAfterCommit(node);
        Files.move(node.dataDirectory().resolve(STAGE), directory.resolve("elsewhere"));
        assertRefused(node, "the migrated files were removed");
    }

    @Test
    void termsVotesAndTheEndsOfTheLogsStay() throws IOException {
        Fixtures.unpack("cluster", directory);
        int[][] votes = {{1, 1, 1}, {2, 2, 3}, {2, 2, 3}};
        for (int number = 1; number <= 3; number++) {
            ReplicaOptions node = Fixtures.member(directory, number);
            long[] lastIndexes = new long[3];
            long[] terms = new long[3];
            try (OldLog old = OldLog.open(node.dataDirectory().resolve("log"), 3)) {
                for (int group = 0; group < 3; group++) {
                    lastIndexes[group] = old.lastIndex(group);
                    // The term is the first field of the file's message, and has one byte here.
                    terms[group] =
                            Files.readAllBytes(node.dataDirectory().resolve("groups/" + group + "/vote/raft_meta"))[27];
                }
            }
            migrated(node);
            try (SegmentLog log = logOf(node)) {
                for (int group = 0; group < 3; group++) {
                    long vote =
                            Fixtures.member(directory, votes[number - 1][group]).memberId();
                    assertThat(EntryCodec.readHardState(log.note(group))).isEqualTo(new HardState(terms[group], vote));
                    assertThat(log.lastIndex(group)).isEqualTo(lastIndexes[group]);
                }
            }
        }
    }

    /** The node was killed when it had stored the leader's snapshot, and had not dropped its own log yet. */
    @Test
    void aSnapshotReplacesALogThatEndsBeforeIt() throws IOException {
        Fixtures.unpack("cluster", directory);
        Files.move(directory.resolve("n2/groups/0/snapshot"), directory.resolve("n1/groups/0/snapshot"));
        Files.move(directory.resolve("n2/" + VOTE), directory.resolve("n1/" + VOTE), StandardCopyOption.ATOMIC_MOVE);
        ReplicaOptions node = Fixtures.member(directory, 1);
        assertThat(migrated(node)).containsKey("snapshots/0/00000000000000c7");
        try (SegmentLog log = logOf(node)) {
            assertThat(List.of(log.firstIndex(0), log.lastIndex(0))).containsExactly(200L, 199L);
        }
    }

    /** As before, but the log is longer than the snapshot, and has an entry of another term where that ends. */
    @Test
    void aSnapshotReplacesALogThatConflictsWithIt() throws IOException {
        byte[] meta = Files.readAllBytes(oldNode().dataDirectory().resolve(SNAPSHOT + "__raft_snapshot_meta"));
        meta[36] = 3; // the index
        meta[38] = 2; // the term
        Fixtures.unpack("cluster", directory);
        Path snapshot = Files.createDirectories(directory.resolve("n1/groups/0/snapshot/snapshot_3"));
        Files.write(snapshot.resolve("__raft_snapshot_meta"), meta);
        try (KeyspaceSnapshot empty = new Keyspace(KeyspaceLimits.DEFAULT).capture();
                OutputStream out = Files.newOutputStream(snapshot.resolve("keyspace"))) {
            for (var chunk = empty.nextChunk(); chunk.isPresent(); chunk = empty.nextChunk()) {
                out.write(chunk.get());
            }
        }
        Files.move(directory.resolve("n2/" + VOTE), directory.resolve("n1/" + VOTE), StandardCopyOption.ATOMIC_MOVE);
        ReplicaOptions node = Fixtures.member(directory, 1);
        migrated(node);
        try (SegmentLog log = logOf(node)) {
            assertThat(List.of(log.firstIndex(0), log.lastIndex(0))).containsExactly(4L, 3L);
        }
    }

    /** A directory in the place of a temporary file fails a write also for root, whom no mode stops. */
    @Test
    void aFailingDiskLeavesTheOldFilesAndNoCopy() throws IOException {
        ReplicaOptions node = oldNode();
        Map<String, String> before = Fixtures.contents(node.dataDirectory());
        Path obstacle = Files.createDirectory(node.dataDirectory().resolve("identity.tmp"));
        assertThatThrownBy(() -> migrated(node))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("identity.tmp", "start the node again");
        assertThat(Fixtures.contents(node.dataDirectory())).isEqualTo(before);
        Files.delete(obstacle);
        assertThat(migrated(node)).isEqualTo(migrated(oldNode()));
    }

    private static void assertRefused(ReplicaOptions node, String... words) throws IOException {
        Map<String, String> before = Fixtures.contents(node.dataDirectory());
        assertThatThrownBy(() -> migrated(node))
                .isInstanceOf(IdentityException.class)
                .hasMessageContainingAll(words);
        assertThat(Fixtures.contents(node.dataDirectory())).isEqualTo(before);
    }

    private void assertDamage(String cause, Change damage) throws IOException {
        ReplicaOptions node = oldNode();
        damage.apply(node.dataDirectory());
        assertRefused(node, cause, "--initial-cluster-state existing");
    }

    @Test
    void damageIsRefusedWithItsCauseAndChangesNothing() throws IOException {
        assertDamage(".log is damaged", data -> Fixtures.flipBit(data.resolve(Fixtures.FIRST_SEGMENT), 300));
        assertDamage("no file of the log", data -> Files.delete(data.resolve(Fixtures.FIRST_SEGMENT)));
        assertDamage("keyspace is damaged", data -> Fixtures.flipBit(data.resolve(SNAPSHOT + "keyspace"), 300));
        assertDamage("keyspace is damaged", data -> Files.write(data.resolve(SNAPSHOT + "keyspace"), new byte[0]));
        assertDamage("another snapshot", data -> Fixtures.flipBit(data.resolve(SNAPSHOT + "__raft_snapshot_meta"), 38));
        assertDamage("entries before", data -> Files.move(data.resolve(SNAPSHOT), data.resolve("aside")));
        assertDamage("raft_meta is damaged", data -> Files.delete(data.resolve(VOTE)));
        assertDamage("its term 0 is older", data -> Fixtures.flipBit(data.resolve(VOTE), 27));
        assertDamage("vote for no member", data -> Fixtures.flipBit(data.resolve(VOTE), 44));
        assertDamage("members is damaged", data -> Fixtures.flipBit(data.resolve("members"), 0));
    }

    @Test
    void aMemberThatWasBeingReplacedIsRefused() throws IOException {
        assertDamage("must not vote", data -> setIdentity(data, "replacing", "true"));
    }

    @Test
    void theSettingsMustBeThoseOfTheDirectory() throws IOException {
        Path data = oldNode().dataDirectory();
        InitialCluster own = new InitialCluster("n1", Map.of("n1", Fixtures.peerUrl(1)), Fixtures.TOKEN);
        assertRefused(own.stopped(data, 1), "Start the node with --groups 2");
        assertRefused(new InitialCluster("n1", own.peerUrls(), "other").stopped(data, 2), "--initial-cluster-token");
    }

    @Test
    void aDirectoryOnWhichANodeRunsIsRefused() throws IOException {
        ReplicaOptions node = oldNode();
        DirectoryLock lock = Identity.lock(node.dataDirectory());
        try (lock) {
            assertRefused(node, "is in use");
        }
    }

    @Test
    void olderFormatsAreLeftAloneAndRefusedWithTheWayThroughABackup() throws IOException {
        for (String format : List.of("1", "2")) {
            ReplicaOptions node = oldNode();
            setIdentity(node.dataDirectory(), "format", format);
            Map<String, String> before = Fixtures.contents(node.dataDirectory());
            assertThat(migrated(node)).isEqualTo(before);
            assertThatThrownBy(() -> Identity.open(node))
                    .hasMessageContainingAll("has format " + format, "snapshot save", "mandate snapshot restore");
        }
    }
}
