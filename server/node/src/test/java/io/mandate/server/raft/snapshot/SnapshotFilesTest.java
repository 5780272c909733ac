package io.mandate.server.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.raft.Configuration;
import io.mandate.raft.Position;
import io.mandate.raft.Snapshot;
import io.mandate.server.raft.snapshot.SnapshotFiles.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFilesTest {
    @TempDir
    Path directory;

    private Stored write(SnapshotFiles files, long index) {
        return files.write(
                new Keyspace(KeyspaceLimits.DEFAULT).capture(),
                new Snapshot(new Position(index, 1), Configuration.ofVoters(1, 2, 3)));
    }

    @Test
    void whatAnEarlierProcessHasNotFinishedIsDeleted() throws IOException {
        SnapshotFiles files = new SnapshotFiles(directory);
        Files.createFile(files.unfinished("1f"));
        files.deleteUnfinished();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void onlyEarlierSnapshotsAreDeleted() {
        SnapshotFiles files = new SnapshotFiles(directory);
        write(files, 9);
        Stored later = write(files, 30); // the leader's, after which the log begins
        Stored own = write(files, 20);
        files.deleteBefore(own);
        assertThat(files.latest()).contains(later);
        assertThat(directory).isDirectoryNotContaining("glob:**09").isDirectoryContaining("glob:**14");
        files.deleteBefore(later);
        assertThat(directory.toFile().list()).hasSize(1);
    }
}
