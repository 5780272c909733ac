package io.mandate.server.raft.snapshot;

import static io.mandate.server.raft.snapshot.TestSnapshots.bodyOf;
import static io.mandate.server.raft.snapshot.TestSnapshots.flipped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.raft.Content;
import io.mandate.raft.Entry;
import io.mandate.raft.Position;
import io.mandate.raft.TermStart;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.FoundDamage;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.meter.Repairs;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group starts only from a snapshot that fits its log, here one of the entries 1 to 12 of term 6. */
class StartingSnapshotTest {
    private static final int TERM = 6;

    @TempDir
    Path data;

    private final FoundDamage found = new FoundDamage(new Repairs());
    private SnapshotFiles files;
    private SegmentLog log;
    private StartingSnapshot start;

    @BeforeEach
    void writeLog() {
        files = SnapshotFiles.of(TestSnapshots.node(data), 0);
        log = SegmentLog.open(data.resolve("log"), SegmentLogOptions.forGroups(1, true));
        LogBatch batch = new LogBatch();
        for (int index = 1; index <= 12; index++) {
            Content content = index == 2 ? Members.initialConfiguration(TestSnapshots.node(data)) : TermStart.INSTANCE;
            batch.append(0, index, List.of(EntryCodec.write(new Entry(index, TERM, content))));
        }
        log.write(batch);
        start = new StartingSnapshot(files, log);
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    private StoredSnapshot write(long applied, long last) {
        return TestSnapshots.write(files, new Position(applied, 2), new Position(last, TERM), 1);
    }

    private StoredSnapshot started() {
        return start.load(found).orElseThrow().stored();
    }

    @Test
    void aFileOfFormatFiveOpensButWithNoBitFlippedThatMatters() throws IOException {
        StoredSnapshot stored = write(9, 10);
        byte[] body = bodyOf(stored.file());
        Files.write(stored.file(), body);
        assertThat(started())
                .isEqualTo(new StoredSnapshot(stored.file(), body.length, stored.snapshot(), Origin.FORMAT_5));
        for (int at = 0; at < body.length; at++) {
            Files.write(stored.file(), flipped(body, at, at < 2 * Long.BYTES ? 0 : 2));
            try {
                assertThat(started().snapshot()).as("byte %d", at).isEqualTo(stored.snapshot());
            } catch (DamagedFileException refused) {
                assertThat(refused).hasMessageContaining(stored.file().toString());
            }
        }
    }

    @Test
    void withoutTheLogTheKeyspaceConfirmsTheTermOfFormatFive() throws IOException {
        Position last = new Position(20, TERM);
        Path file = TestSnapshots.write(files, last, last, 1).file();
        Files.write(file, flipped(bodyOf(file), 2 * Long.BYTES - 1, 0));
        assertThatThrownBy(this::started).hasMessageContaining("its keyspace with entry 20 of term 6");
    }

    @Test
    void anOlderSnapshotTakesThePlaceOfADamagedOneOnlyIfTheLogCoversTheRest() throws IOException {
        StoredSnapshot older = write(3, 4);
        Files.write(write(9, 10).file(), new byte[0]);
        assertThat(started()).isEqualTo(older);
        assertThat(found.count()).isEqualTo(1);
        log.write(new LogBatch().truncateSuffix(0, 9));
        assertThatThrownBy(this::started).hasMessageContaining("it has 0 bytes");
        log.write(new LogBatch().reset(0, 11));
        assertThatThrownBy(this::started).hasMessageContaining("it has 0 bytes");
    }

    @Test
    void aLogThatEndsBeforeTheNodesOwnSnapshotIsDamaged() {
        start.requireLogReaches(write(9, 12));
        StoredSnapshot beyond = write(9, 13);
        start.requireLogReaches(new StoredSnapshot(beyond.file(), beyond.bytes(), beyond.snapshot(), Origin.RECEIVED));
        assertThatThrownBy(() -> start.requireLogReaches(started()))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContaining("older than the snapshot");
    }
}
