package io.mandate.server.raft.snapshot;

import io.mandate.raft.Snapshot;
import java.nio.file.Path;

/** A snapshot on the disk. */
public record StoredSnapshot(Path file, long bytes, Snapshot snapshot, Origin origin) {
    /** Where the content of a snapshot file came from. */
    public enum Origin {
        /** This node saved it from its own memory, so its log had all entries that the snapshot covers. */
        SAVED,
        /** Another member sent it. */
        RECEIVED,
        /** The origin is unknown, because the file is from directory format 5. Only its keyspace has a checksum. */
        FORMAT_5
    }
}
