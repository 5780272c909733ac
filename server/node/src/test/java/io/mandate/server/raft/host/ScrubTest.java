package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.raft.host.TestCluster.get;
import static io.mandate.server.raft.host.TestCluster.readWhileLeadersMove;
import static io.mandate.server.raft.snapshot.TestSnapshots.flipped;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.server.meter.Repairs;
import io.mandate.server.raft.snapshot.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An idle node without other members finds the damage of its files, heals it, and starts again with all data. */
class ScrubTest {
    private static final int GROUPS = 2;
    private static final int WRITES = 8;

    enum Damage {
        FLIPPED,
        CUT,
        MISSING;

        void doTo(Path file) throws IOException {
            switch (this) {
                case FLIPPED -> Files.write(file, flipped(Files.readAllBytes(file), 10, 0), StandardOpenOption.WRITE);
                case CUT -> Files.write(file, new byte[0]);
                case MISSING -> Files.delete(file);
            }
        }
    }

    @TempDir
    Path directory;

    private TestCluster cluster;
    private Path snapshot;

    /** Group 0 gets one snapshot and entries after it, group 1 only entries. */
    @BeforeEach
    void startAndWrite() {
        cluster = new TestCluster(directory, 1, GROUPS, WRITES - 2, 1_000).startAll();
        for (int i = 1; i <= WRITES; i++) {
            cluster.put(0, "key", "v" + i);
        }
        cluster.put(1, "key", "other");
        snapshot = eventually("a snapshot", SnapshotFiles.of(cluster.options(1, false), 0)::latest, Optional::isPresent)
                .orElseThrow()
                .file();
        assertThat(damageAfterAPass()).isZero();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private long damageAfterAPass() {
        RaftHost host = cluster.host(1);
        long found = get(host.scrubNow());
        for (int group = 0; group < GROUPS; group++) {
            int number = group;
            eventually("the healing", () -> !host.group(number).snapshots().isHealing());
        }
        return found;
    }

    private void assertHealed(int found) {
        assertThat(damageAfterAPass()).as("nothing more is found").isEqualTo(found);
        assertThat(cluster.host(1).repairs().count(Repairs.Kind.DAMAGED_FILE)).isEqualTo(found);
        cluster.stop(1);
        cluster.start(1, false);
        assertThat(readWhileLeadersMove(cluster.get(1, 0), "key")).isEqualTo("v" + WRITES);
        assertThat(readWhileLeadersMove(cluster.get(1, 1), "key")).isEqualTo("other");
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotIsSavedAnew(Damage damage) throws IOException {
        damage.doTo(snapshot);
        assertThat(damageAfterAPass()).isEqualTo(1);
        assertHealed(1);
    }

    @ParameterizedTest
    @EnumSource
    void aSegmentOfTheLogIsReplacedBySnapshots(Damage damage) throws IOException {
        Path segment = directory.resolve("member-1/log/0000000000000001.log");
        damage.doTo(segment);
        assertThat(damageAfterAPass()).isEqualTo(1);
        eventually("a new segment", () -> Files.exists(segment.resolveSibling("0000000000000002.log")));
        eventually("the deletion of the segment", () -> !Files.exists(segment));
        assertHealed(1);
    }

    @Test
    void aLogThatIsDeletedWithItsDirectoryIsReplaced() throws IOException {
        Path log = directory.resolve("member-1/log");
        Files.delete(log.resolve("0000000000000001.log"));
        Files.delete(log);
        assertThat(damageAfterAPass()).isEqualTo(1);
        eventually("a new segment", () -> Files.exists(log.resolve("0000000000000002.log")));
        eventually("a pass that finds nothing", () -> cluster.host(1).damageFound() == damageAfterAPass());
        assertHealed(Math.toIntExact(cluster.host(1).damageFound()));
    }

    @Test
    void smallFilesAreWrittenAnew() throws IOException {
        Damage.FLIPPED.doTo(directory.resolve("member-1/identity"));
        Damage.MISSING.doTo(directory.resolve("member-1/members"));
        assertThat(damageAfterAPass()).isEqualTo(2);
        assertHealed(2);
    }
}
