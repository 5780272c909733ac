package io.mandate.server.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.raft.Configuration;
import io.mandate.raft.Position;
import io.mandate.raft.Snapshot;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFilesTest {
    private static final SnapshotOwner OWNER = new SnapshotOwner(77, 0);

    @TempDir
    Path data;

    private Path directory() {
        return data.resolve("snapshots/0");
    }

    private SnapshotFiles files() {
        return new SnapshotFiles(data, OWNER);
    }

    private static void assertDamaged(SnapshotFiles files, Path file, byte[] content) throws IOException {
        Files.write(file, content);
        assertThatThrownBy(() -> files.load(file)).isInstanceOf(DamagedFileException.class);
        assertThatThrownBy(files::latest).isInstanceOf(DamagedFileException.class);
    }

    private static StoredSnapshot write(SnapshotFiles files, long index) {
        return files.write(
                new Keyspace(KeyspaceLimits.DEFAULT).capture(),
                new Snapshot(new Position(index, 1), Configuration.ofVoters(1, 2, 3)));
    }

    @Test
    void whatAnEarlierProcessHasNotFinishedIsDeleted() throws IOException {
        SnapshotFiles files = files();
        Files.createFile(files.unfinished(Origin.RECEIVED));
        files.deleteUnfinished();
        assertThat(directory()).isEmptyDirectory();
    }

    @Test
    void aCancelledWriteLeavesOnlyTheEarlierSnapshot() {
        SnapshotFiles files = files();
        StoredSnapshot earlier = write(files, 9);

        files.cancelWrites();

        assertThatThrownBy(() -> write(files, 20)).isInstanceOf(CancellationException.class);
        assertThat(directory().toFile().listFiles())
                .containsExactly(earlier.file().toFile());
    }

    @Test
    void onlyEarlierSnapshotsAreDeleted() {
        SnapshotFiles files = files();
        write(files, 9);
        StoredSnapshot later = write(files, 30); // the leader's, after which the log begins
        StoredSnapshot own = write(files, 20);
        files.deleteBefore(own);
        assertThat(files.latest()).contains(later);
        assertThat(directory()).isDirectoryNotContaining("glob:**09").isDirectoryContaining("glob:**14");
        files.deleteBefore(later);
        assertThat(directory().toFile().list()).hasSize(1);
    }

    @Test
    void everyFlippedBitAndEveryOtherLengthIsDamage() throws IOException {
        SnapshotFiles files = files();
        StoredSnapshot stored = write(files, 9);
        byte[] whole = Files.readAllBytes(stored.file());
        for (int at = 0; at < whole.length; at++) {
            for (int bit : new int[] {0, 7}) {
                byte[] flipped = whole.clone();
                flipped[at] ^= (byte) (1 << bit);
                assertDamaged(files, stored.file(), flipped);
            }
            assertDamaged(files, stored.file(), Arrays.copyOf(whole, at));
        }
        assertDamaged(files, stored.file(), Arrays.copyOf(whole, whole.length + 1));
        Files.write(stored.file(), whole);
        assertThat(files.load(stored.file()).stored()).isEqualTo(stored);
    }

    @Test
    void theSnapshotOfAnotherIndexGroupOrClusterIsDamage() throws IOException {
        SnapshotFiles files = files();
        byte[] older = Files.readAllBytes(write(files, 8).file());
        Path file = write(files, 9).file();
        assertDamaged(files, file, older);
        for (SnapshotOwner other : List.of(new SnapshotOwner(77, 1), new SnapshotOwner(78, 0))) {
            StoredSnapshot foreign = write(new SnapshotFiles(data.resolve("other"), other), 9);
            assertDamaged(files, file, Files.readAllBytes(foreign.file()));
        }
    }

    @Test
    void aDamagedLaterSnapshotGivesWayToAWholeOne() throws IOException {
        SnapshotFiles files = files();
        Files.write(write(files, 30).file(), new byte[100]);
        StoredSnapshot own = write(files, 20);
        files.deleteDamagedAfter(own);
        assertThat(files.latest()).contains(own);
        try (SnapshotReader current = files.openCurrent().orElseThrow()) {
            assertThat(current.stored()).isEqualTo(own);
        }
    }
}
