package io.mandate.server.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.group.RaftReplica;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limit of requests may be set above what a record of the log holds. */
@Tag("integration")
class LargestWriteTest {
    @TempDir
    Path directory;

    private static Request putOf(int valueBytes) {
        return Request.of(TxnOperation.Put.of(Bytes.utf8("a"), Bytes.owning(new byte[valueBytes])));
    }

    @Test
    void aWriteThatTheLogCannotHoldIsRefusedAndTheLargestOneIsStored() {
        try (TestCluster cluster = new TestCluster(directory, 1, 1_000_000)) {
            ReplicaOptions usual = cluster.options(1, false);
            cluster.start(
                    1,
                    new ReplicaOptions(
                            usual.node(),
                            usual.clusterId(),
                            usual.memberId(),
                            usual.peers(),
                            usual.listenAddress(),
                            usual.dataDirectory(),
                            false,
                            new RaftSettings(1, 100, 10_000, 1_000_000, RaftSettings.REQUEST_BYTES_LIMIT),
                            "http",
                            null));
            RaftReplica replica = cluster.leader();

            assertThatThrownBy(() -> TestCluster.get(replica.propose(putOf(16 << 20))))
                    .extracting(ReplicationException::kindOf)
                    .isEqualTo(ReplicationException.Kind.REQUEST_TOO_LARGE);

            int sample = 8 << 20;
            int overhead = RequestCodec.size(putOf(sample)) - sample;
            TestCluster.get(replica.propose(putOf(RaftSettings.WRITE_BYTES_LIMIT - overhead)));
            assertThat(replica.keyspace().sizeBytes()).isGreaterThan(2L * sample - (1 << 20));
        }
    }
}
