package io.mandate.server.raft.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.server.FreePorts;
import io.mandate.server.LoggedLines;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicaOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(120)
class ClusterJoinTest {
    @TempDir
    Path directory;

    @Test
    void aNodeThatWaitsNamesEachMemberAndLeavesItsDirectoryEmpty() throws IOException {
        List<InetSocketAddress> at = FreePorts.find(3).stream()
                .map(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .toList();
        Map<Long, InetSocketAddress> members = Map.of(1L, at.get(0), 2L, at.get(1), 3L, at.get(2));
        ReplicaOptions node =
                new ReplicaOptions("n1", 7, 1, members, at.get(0), directory, true, RaftSettings.DEFAULT, "http", null);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        CompletableFuture<Void> joined;
        try (LoggedLines logged = LoggedLines.of(ClusterJoin.class)) {
            joined = CompletableFuture.runAsync(() -> Identity.open(node).close(), thread);
            assertThat(logged.await("WARN join-waits", 1).get(0))
                    .contains(node.peerUrl(at.get(1)), node.peerUrl(at.get(2)), "timeout-ms=60000", "not mounted");
        } finally {
            thread.shutdownNow();
        }
        assertThat(joined.handle((done, failed) -> failed).join()).hasCauseInstanceOf(IdentityException.class);
        assertThat(directory.toFile().list()).containsExactly("lock");
    }
}
