package io.mandate.server.raft.snapshot;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.snapshot.SnapshotFiles.Loaded;
import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The latest readable snapshot of a group in a possibly damaged data directory, for {@code --force-new-cluster}.
 *
 * @param loaded the snapshot; null if no file is readable
 * @param lastIndex the last log index that the latest file covers, readable or not; 0 if there is none
 * @param damage what is wrong with each file that is newer than the loaded one
 */
public record SalvagedSnapshot(@Nullable Loaded loaded, long lastIndex, List<String> damage) {
    /**
     * Tries the files of a group, the latest first, and changes none.
     *
     * @param cluster the cluster id; empty if it is unknown, in which case the id in each file is trusted
     * @throws UncheckedIOException if the node has no permission to read a file, which the operator can fix
     */
    public static SalvagedSnapshot read(Path dataDirectory, OptionalLong cluster, int group, int groups) {
        List<Path> files = Files.isDirectory(dataDirectory.resolve("snapshots").resolve(Integer.toString(group)))
                ? new SnapshotFiles(dataDirectory, new SnapshotOwner(0, group)).latestFirst()
                : List.of();
        long lastIndex = files.isEmpty() ? 0 : SnapshotFiles.indexOf(files.get(0));
        List<String> damage = new ArrayList<>();
        for (Path file : files) {
            try {
                SnapshotOwner owner = new SnapshotOwner(cluster.orElseGet(() -> clusterOf(file)), group);
                Loaded loaded = new SnapshotFiles(dataDirectory, owner, groups).load(file);
                if (loaded.stored().origin() == Origin.FORMAT_5) {
                    UncheckedHeader.requireFitsKeyspace(loaded.stored(), loaded.content());
                }
                return new SalvagedSnapshot(loaded, lastIndex, damage);
            } catch (DamagedFileException damaged) {
                damage.add(damaged.problem());
            } catch (UncheckedIOException unreadable) {
                if (unreadable.getCause() instanceof AccessDeniedException) {
                    throw unreadable;
                }
                damage.add(String.valueOf(unreadable.getMessage()));
            }
        }
        return new SalvagedSnapshot(null, lastIndex, damage);
    }

    private static long clusterOf(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] prefix = Arrays.copyOf(in.readNBytes(SnapshotWriter.PREFIX_BYTES), SnapshotWriter.PREFIX_BYTES);
            return SnapshotOwner.read(ByteBuffer.wrap(prefix).position(Long.BYTES))
                    .clusterId();
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read snapshot " + file, failed);
        }
    }
}
