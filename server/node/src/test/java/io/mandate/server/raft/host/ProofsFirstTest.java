package io.mandate.server.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.server.raft.group.RaftReplica;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renewals wait for a proof of leadership, and each read before it would be served on the loop meanwhile. */
@Tag("integration")
class ProofsFirstTest {
    @TempDir
    Path directory;

    @Test
    void aProofOfLeadershipIsAnsweredBeforeTheReadsOfItsRound() {
        try (TestCluster cluster = new TestCluster(directory, 1, 1_000_000).startAll()) {
            RaftReplica replica = cluster.leader();
            List<String> answered = new CopyOnWriteArrayList<>();
            CompletableFuture<Void> resume = cluster.pause(1);
            CompletableFuture<Void> read = replica.readBarrier().thenRun(() -> answered.add("read"));
            CompletableFuture<Void> proof = replica.proveLeadership().thenRun(() -> answered.add("proof"));

            resume.complete(null);

            TestCluster.get(CompletableFuture.allOf(read, proof));
            assertThat(answered).containsExactly("proof", "read");
        }
    }
}
