package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.raft.host.TestCluster.get;
import static io.mandate.server.raft.host.TestCluster.readWhileLeadersMove;
import static io.mandate.server.raft.snapshot.TestSnapshots.flipped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyspaceReleasedException;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.server.LoggedLines;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.snapshot.SnapshotFiles;
import io.mandate.server.raft.snapshot.StoredSnapshot;
import io.mandate.server.raft.snapshot.TestSnapshots;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that lags catches up: from damaged files, and without the memory for two keyspaces. */
@Tag("integration")
class CatchUpTest {
    /** Enough for one snapshot, and too few for a second one. */
    private static final int WRITES = 30;

    @TempDir
    Path directory;

    private static StoredSnapshot snapshotOf(TestCluster cluster, long member) {
        SnapshotFiles files = SnapshotFiles.of(cluster.options(member, false), 0);
        return eventually("a snapshot", files::latest, latest -> latest.isPresent())
                .orElseThrow();
    }

    /**
     * Leaves member 3 stopped, and behind the snapshots of the others. Those are started again, after which their logs
     * begin with their snapshots.
     */
    private TestCluster withMemberThreeBehind() {
        TestCluster cluster = new TestCluster(directory, 3, 20).startAll();
        cluster.put(0, "key", "old");
        assertThat(readWhileLeadersMove(cluster.get(3), "key")).isEqualTo("old");
        cluster.stop(3);
        for (int i = 1; i <= WRITES; i++) {
            cluster.put(0, "key", "v" + i);
        }
        for (long member : List.of(1L, 2L)) {
            snapshotOf(cluster, member);
        }
        cluster.stop(1);
        cluster.stop(2);
        return cluster;
    }

    private static long damageFound(TestCluster cluster, long member) {
        return cluster.host(member).group(0).snapshots().damage().count();
    }

    @Test
    void aLeaderWritesItsDamagedSnapshotAnewAndSendsThat() throws IOException {
        try (TestCluster cluster = withMemberThreeBehind()) {
            for (long member : List.of(1L, 2L)) {
                cluster.start(member, false);
                Path file = snapshotOf(cluster, member).file();
                Files.write(file, flipped(Files.readAllBytes(file), (int) Files.size(file) / 2, 0));
            }
            cluster.start(3, false);
            eventually("member 3", () -> cluster.get(3).keyspace().revision() >= WRITES + 2);
            assertThat(damageFound(cluster, 1) + damageFound(cluster, 2)).isPositive();
            cluster.stop(3);
            cluster.start(3, false);
            assertThat(readWhileLeadersMove(cluster.get(3), "key")).isEqualTo("v" + WRITES);
        }
    }

    @Test
    void aLeaderSendsASnapshotInPlaceOfADamagedEntry() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000).startAll()) {
            cluster.stop(3);
            cluster.put(0, "key", "rots on the disk");
            String large = "v".repeat(1 << 20);
            for (int i = 0; i < 6; i++) {
                cluster.put(0, "large", large); // the core keeps only the latest entries in memory
            }
            for (long member : List.of(1L, 2L)) {
                assertThat(readWhileLeadersMove(cluster.get(member), "key")).isEqualTo("rots on the disk");
                Path segment = directory.resolve("member-" + member).resolve("log/0000000000000001.log");
                try (SeekableByteChannel file =
                        Files.newByteChannel(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    ByteBuffer start = ByteBuffer.allocate(64 << 10);
                    file.read(start);
                    int at = new String(start.array(), StandardCharsets.ISO_8859_1).lastIndexOf("rots");
                    file.position(at).write(ByteBuffer.allocate(1));
                }
            }
            cluster.start(3, false);
            eventually("member 3", () -> cluster.get(3).keyspace().revision() >= 8);
            assertThat(readWhileLeadersMove(cluster.get(3), "key")).isEqualTo("rots on the disk");
            assertThat(cluster.all()).noneMatch(RaftReplica::hasFailed);
            assertThat(snapshotOf(cluster, 3).snapshot().last().index()).isPositive();
        }
    }

    /** Returns a captured snapshot of member 3, which holds up its load of the leader's. */
    private static KeyspaceSnapshot releasedButNotLoaded(TestCluster cluster) {
        cluster.start(3, false);
        KeyspaceSnapshot captured = get(cluster.get(3).snapshot());
        cluster.start(1, false);
        cluster.start(2, false);
        eventually(
                "the keyspace to be released", () -> cluster.get(3).keyspace().isReleased());
        return captured;
    }

    @Test
    void theOldKeyspaceIsReleasedBeforeTheNewOneIsLoadedAndReadersWaitOrAreRefused() {
        try (TestCluster cluster = withMemberThreeBehind()) {
            KeyspaceSnapshot old = releasedButNotLoaded(cluster);
            RaftReplica loading = cluster.get(3);
            CompletableFuture<KeyspaceSnapshot> backup = loading.snapshot();
            CompletableFuture<Void> read = loading.readBarrier();
            cluster.stop(TestCluster.id(cluster.leader()) == 1 ? 2 : 1);
            cluster.put(0, "key", "acknowledged by a member that loads");
            assertThatThrownBy(() ->
                            loading.keyspace().range(TxnOperation.Range.latest(KeyRange.single(Bytes.utf8("key")))))
                    .isInstanceOf(KeyspaceReleasedException.class);
            assertThat(backup).isNotDone();
            assertThat(read.isDone() && !read.isCompletedExceptionally()).isFalse();
            old.close();
            try (KeyspaceSnapshot loaded = get(backup)) {
                assertThat(loaded.revision()).isGreaterThan(2);
            }
            assertThat(readWhileLeadersMove(loading, "key")).isEqualTo("acknowledged by a member that loads");
        }
    }

    @Test
    void aMemberThatEndsBeforeTheLoadStartsFromTheLeadersSnapshot() {
        try (TestCluster cluster = withMemberThreeBehind()) {
            releasedButNotLoaded(cluster);
            CompletableFuture<KeyspaceSnapshot> backup = cluster.get(3).snapshot();
            cluster.stop(3);
            assertThat(backup).isCompletedExceptionally();
            cluster.start(3, false);
            assertThat(cluster.get(3).keyspace().revision()).isGreaterThan(2);
            assertThat(readWhileLeadersMove(cluster.get(3), "key")).isEqualTo("v" + WRITES);
        }
    }

    @Test
    void aSnapshotOfFormatFiveIsLoadedAndWrittenAnew() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 1, 20).startAll();
                LoggedLines lines = LoggedLines.of(SnapshotFiles.class)) {
            for (int i = 1; i <= WRITES; i++) {
                cluster.put(0, "key", "v" + i);
            }
            Path file = snapshotOf(cluster, 1).file();
            lines.await("INFO snapshot-saved", 1);
            cluster.stop(1);
            Files.write(file, TestSnapshots.bodyOf(file));
            cluster.start(1, false);
            assertThat(readWhileLeadersMove(cluster.get(1), "key")).isEqualTo("v" + WRITES);
            eventually(
                    "the healing", () -> !cluster.host(1).group(0).snapshots().isHealing());
            assertThat(snapshotOf(cluster, 1).origin()).isEqualTo(StoredSnapshot.Origin.SAVED);
        }
    }
}
