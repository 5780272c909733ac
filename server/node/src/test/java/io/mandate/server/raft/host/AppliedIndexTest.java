package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The applied index of a replica, whether it advances by entries or by snapshots. */
class AppliedIndexTest {
    @TempDir
    Path directory;

    /** By the names of the files: a node that runs may delete one before it could be read. */
    private static long snapshotIndex(TestCluster cluster, long member) {
        String[] names = cluster.options(member, false)
                .dataDirectory()
                .resolve("snapshots/0")
                .toFile()
                .list((parent, name) -> name.matches("[0-9a-f]{16}"));
        return Stream.ofNullable(names)
                .flatMap(Stream::of)
                .mapToLong(name -> Long.parseLong(name, 16))
                .max()
                .orElse(0);
    }

    @Test
    void aLoadedSnapshotCountsAsApplied() {
        try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
            cluster.start(1, false);
            cluster.put(0, "a", "1");
            long applied = cluster.get(1).status().appliedIndex();
            eventually("a snapshot of all", () -> snapshotIndex(cluster, 1) >= applied);
            cluster.stop(1);
            cluster.start(1, false);
            assertThat(cluster.get(1).keyspace().revision()).isEqualTo(2);
            assertThat(cluster.get(1).status().appliedIndex()).isGreaterThanOrEqualTo(applied);
            assertThat(cluster.get(1).status().committedIndex()).isGreaterThanOrEqualTo(applied);
        }
    }

    /**
     * No entry follows the snapshot that a leader installs: a waiter for its index must not wait for the next write.
     */
    @Test
    void waitingForAnIndexEndsWithAnInstalledSnapshot() {
        try (TestCluster cluster = new TestCluster(directory, 3, 50).startAll()) {
            long lagging = TestCluster.id(cluster.follower());
            cluster.stop(lagging);
            for (int i = 0; i < 200; i++) {
                cluster.put(0, "k", "v" + i);
            }
            long leader = TestCluster.id(cluster.leader());
            long applied = cluster.get(leader).status().appliedIndex();
            eventually("the log to end with a snapshot", () -> {
                boolean saved = snapshotIndex(cluster, leader) >= applied - 50;
                if (!saved) {
                    // A snapshot that falls due during another one waits for the next entry.
                    cluster.put(0, "k", "v199");
                }
                return saved;
            });
            cluster.start(lagging, false);
            assertThat(TestCluster.read(cluster.get(lagging), "k")).isEqualTo("v199");
            eventually("its index", () -> cluster.get(lagging).status().appliedIndex() >= applied);
        }
    }
}
