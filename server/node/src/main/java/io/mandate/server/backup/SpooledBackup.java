package io.mandate.server.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * A backup that is first written to a temporary file, so that a slow reader does not keep old revisions pinned in
 * memory. Closing deletes the file. Used by one thread at a time.
 */
public final class SpooledBackup implements Closeable {
    private final FileChannel file;

    private SpooledBackup(FileChannel file) {
        this.file = file;
    }

    /** Writes a backup to the directory {@code java.io.tmpdir}, and closes it. */
    public static SpooledBackup of(Backup backup) throws IOException {
        try (backup) {
            FileChannel file = FileChannel.open(
                    Files.createTempFile("mandate-backup", ".tmp"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
            try {
                backup.writeTo(Channels.newOutputStream(file));
                return new SpooledBackup(file.position(0));
            } catch (IOException | RuntimeException failed) {
                file.close();
                throw failed;
            }
        }
    }

    /** The bytes that have not been read, of which the last are the digest. */
    public long remainingBytes() throws IOException {
        return file.size() - file.position();
    }

    /** Reads the next bytes, which must not be more than remain. */
    public byte[] read(int size) throws IOException {
        byte[] bytes = new byte[size];
        if (Channels.newInputStream(file).readNBytes(bytes, 0, size) < size) {
            throw new IOException("the temporary file of the snapshot was truncated by another process");
        }
        return bytes;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
