package io.mandate.server.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.StateMachineListener;
import io.mandate.server.raft.group.RaftReplica;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bug on the loop may have changed half of the state, so the node answers nothing from it. */
@Tag("integration")
class FailedLoopTest {
    @TempDir
    Path directory;

    @Test
    void afterABugWaitingAndLaterRequestsFailAndNoSnapshotIsTaken() {
        try (TestCluster cluster = new TestCluster(directory, 1, 1_000_000).startAll()) {
            RaftReplica replica = cluster.leader();
            replica.addListener(new StateMachineListener() {
                @Override
                public void applied(long term, List<Applied> batch) {
                    throw new AssertionError("planted");
                }
            });

            assertStopped(replica.propose(Request.of(TxnOperation.Put.of(Bytes.utf8("a"), Bytes.utf8("1")))));

            assertThat(replica.hasFailed()).isTrue();
            assertStopped(replica.snapshot());
            assertStopped(replica.readBarrier());
            assertStopped(replica.proveLeadership());
        }
    }

    private static void assertStopped(CompletableFuture<?> request) {
        assertThatThrownBy(() -> TestCluster.get(request))
                .extracting(ReplicationException::kindOf)
                .isEqualTo(ReplicationException.Kind.STOPPED);
    }
}
