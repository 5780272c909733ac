package io.mandate.server.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.identity.RestoredIds;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerVersions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredMembersTest {
    @Test
    void aNodeThatIsStillLoadingDoesNotAdviseAnotherRestore(@TempDir Path directory) {
        LongUnaryOperator restored = RestoredIds.renaming("backup", 2, Instant.EPOCH);
        long cluster = restored.applyAsLong(77);
        long self = restored.applyAsLong(1);
        long other = restored.applyAsLong(2);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2380);
        ReplicaOptions options = new ReplicaOptions(
                "n1",
                cluster,
                self,
                Map.of(self, address, other, new InetSocketAddress(InetAddress.getLoopbackAddress(), 2381)),
                address,
                directory,
                false,
                new RaftSettings(1, 100, 1_000, 10_000, 3 << 19),
                "http",
                null);
        try (Identity fresh = Identity.open(options)) {
            fresh.beginInitializing();
            fresh.initialize();
        }

        try (Identity identity = Identity.open(options)) {
            PeerHello hello = new PeerHello(PeerVersions.SUPPORTED, cluster, other, 1, new UUID(1, 2), "");
            assertThat(new RestoredMembers(identity).rejectionOf(hello).orElseThrow())
                    .contains("still loading")
                    .doesNotContain("restore all");
        }
    }
}
