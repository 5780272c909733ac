package io.mandate.server.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.Footprint;
import io.mandate.server.LoggedLines;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.group.RaftReplica;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host starts once, and stops in any state. */
@Tag("integration")
class RaftHostTest {
    private static final int SEGMENT_BYTES = 64 << 20;
    private static final int VALUE_BYTES = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void stoppingTwiceDoesNotReleaseTheAddressOfALaterHost() {
        try (TestCluster cluster = new TestCluster(directory, 1, 1_000_000).startAll()) {
            RaftHost first = cluster.host(1);
            cluster.stop(1);
            cluster.start(1, false);
            first.stop();
            assertThat(TestCluster.put(cluster.leader(), "a", "1").revision()).isEqualTo(2);
        }
    }

    @Test
    void aHostThatIsStoppedBeforeItStartsReleasesTheDirectoryAndCannotStart() {
        try (TestCluster cluster = new TestCluster(directory, 1, 1_000_000)) {
            Footprint before = Footprint.now();
            RaftHost host = new RaftHost(cluster.options(1, false));
            host.stop();
            before.awaitReleased();
            assertThatThrownBy(host::start)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("started once");
            cluster.start(1, false);
            assertThat(TestCluster.put(cluster.leader(), "a", "1").revision()).isEqualTo(2);
        }
    }

    /** A file with the name of the log's next segment makes the write fail like a full disk does. */
    @Test
    void aFailedLogIsReportedWithCauseAndRemedyAndWithoutAStackTrace() throws Exception {
        try (LoggedLines logged = LoggedLines.of(SegmentLog.class, RaftDriver.class);
                TestCluster cluster = new TestCluster(directory, 1, 1_000_000).startAll()) {
            RaftReplica leader = cluster.leader();
            Path log = cluster.options(1, false).dataDirectory().resolve("log");
            Path next = Files.createFile(log.resolve("0000000000000002.log"));
            CompletableFuture<String> failure = cluster.host(1).failure();
            String value = "v".repeat(VALUE_BYTES);
            for (int put = 0; put < SEGMENT_BYTES / VALUE_BYTES + 1 && !failure.isDone(); put++) {
                TestCluster.get(leader.propose(Request.of(TxnOperation.Put.of(Bytes.utf8("k"), Bytes.utf8(value))))
                        .handle((outcome, refused) -> true));
            }
            assertThat(TestCluster.get(failure))
                    .isEqualTo("the log in " + log + " has failed and refuses writes: " + next
                            + ": already exists. Repair the disk, or free space if it is full, and restart the node;"
                            + " acknowledged writes are not lost");
            logged.await("ERROR log-failed directory=" + log + " cause=\"" + next + ": already exists\"", 1);
            logged.await("ERROR node-failed cause=", 1);
            assertThat(logged.withStackTrace()).isNotEmpty().allMatch(line -> line.startsWith("DEBUG "));
        }
    }

    @Test
    void aHostThatFailsOnAPortInUseDoesNotReleaseTheOtherHostsAddress() {
        try (TestCluster cluster = new TestCluster(directory, 1, 1_000_000).startAll()) {
            ReplicaOptions elsewhere = cluster.options(1, "elsewhere", false, 1);
            assertThatThrownBy(() -> new RaftHost(elsewhere).start()).hasMessageContaining("cannot listen for peers");
            assertThat(TestCluster.put(cluster.leader(), "a", "1").revision()).isEqualTo(2);
        }
    }
}
