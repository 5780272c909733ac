package io.mandate.server.raft.snapshot;

import io.mandate.raft.Snapshot;
import java.nio.file.Path;

/** A snapshot on the disk. */
public record StoredSnapshot(Path file, long bytes, Snapshot snapshot, Origin origin) {
    /** Where a file has its content from. */
    public enum Origin {
        /** This node's memory, so its log had all entries of the snapshot. */
        SAVED,
        /** Another member. */
        RECEIVED,
        /** Unknown: the file has no checksum except its keyspace's checksum. */
        FORMAT_5
    }
}
