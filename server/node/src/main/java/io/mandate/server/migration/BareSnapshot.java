package io.mandate.server.migration;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A file that is the snapshot of one keyspace, without a header of its own. The data directories of 5c16062 have such
 * files. A backup of 5c16062 is such a snapshot too, followed by zeros up to a multiple of 512 bytes and the SHA-256 of
 * all before.
 */
public final class BareSnapshot {
    /** The first eight bytes: "MNDTSNAP". */
    public static final long MAGIC = 0x4d4e4454534e4150L;

    private static final int PREAMBLE_BYTES = 12;
    private static final int FRAME_HEADER_BYTES = 8;

    private BareSnapshot() {}

    /**
     * Loads the keyspace.
     *
     * @param size the bytes of the snapshot and the zeros after it
     * @param progress is told how many bytes have been read
     * @throws MalformedDataException if the snapshot is damaged or incomplete
     */
    public static Keyspace read(Path file, long size, LongConsumer progress) throws IOException {
        return read(file, size, progress, null);
    }

    /**
     * As {@link #read(Path, long, LongConsumer)}. If {@code versions} is not null, the versions of the keys are passed
     * to it instead of being stored in the keyspace.
     */
    public static Keyspace read(Path file, long size, LongConsumer progress, @Nullable Consumer<KeyValue> versions)
            throws IOException {
        KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT, versions);
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            reader.accept(ByteBuffer.wrap(in.readNBytes(PREAMBLE_BYTES)));
            // The reader refuses anything after the last frame. No frame is empty, so the zeros begin at a length of 0.
            for (long read = PREAMBLE_BYTES; read + FRAME_HEADER_BYTES <= size; progress.accept(read)) {
                ByteBuffer header = ByteBuffer.allocate(FRAME_HEADER_BYTES);
                in.readNBytes(header.array(), 0, FRAME_HEADER_BYTES);
                int length = header.getInt(0);
                if (length == 0) {
                    break;
                }
                reader.accept(header); // refuses a length that no frame can have
                reader.accept(ByteBuffer.wrap(in.readNBytes(length)));
                read += FRAME_HEADER_BYTES + (long) length;
            }
        }
        return Keyspace.restore(reader);
    }
}
