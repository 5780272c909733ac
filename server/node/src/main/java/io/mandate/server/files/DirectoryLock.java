package io.mandate.server.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other nodes out of a data directory until it is closed, whether they run in this process or in another one.
 * Thread-safe.
 *
 * <p>POSIX releases a process's lock on a file when the process closes any descriptor of that file. So if another node
 * of this JVM has the lock, the refused channel stays open until that node releases it, and the next attempt uses it. A
 * set of locked paths would not do, because the other node may belong to another class loader.
 */
public final class DirectoryLock implements Closeable {
    private static final String FILE = "lock";

    /** The refused channels by the keys of their files, at most one for each. It is also the monitor of this class. */
    private static final Map<Object, FileChannel> REFUSED = new HashMap<>();

    private final FileChannel channel;
    private final @Nullable Object key;

    private DirectoryLock(FileChannel channel, @Nullable Object key) {
        this.channel = channel;
        this.key = key;
    }

    /** Locks a directory that exists. The result is empty if another node uses it. */
    public static Optional<DirectoryLock> tryAcquire(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        synchronized (REFUSED) {
            Object key = keyOf(file);
            FileChannel channel = REFUSED.remove(key);
            if (channel == null) {
                channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            }
            try {
                if (channel.tryLock() != null) {
                    return Optional.of(new DirectoryLock(channel, keyOf(file)));
                }
            } catch (OverlappingFileLockException sameProcess) {
                if (key != null) {
                    REFUSED.put(key, channel);
                    return Optional.empty();
                }
            } catch (IOException failed) {
                channel.close();
                throw failed;
            }
            channel.close();
            return Optional.empty();
        }
    }

    /** Identifies a file under any of its names. Null if it is missing, and on Windows, where closing does no harm. */
    private static @Nullable Object keyOf(Path file) throws IOException {
        return Files.exists(file)
                ? Files.readAttributes(file, BasicFileAttributes.class).fileKey()
                : null;
    }

    /**
     * Releases the lock. It holds the monitor meanwhile, because the JDK forgets the lock before it closes the
     * descriptor, and another node of this JVM must not acquire the lock in between.
     */
    @Override
    public void close() throws IOException {
        synchronized (REFUSED) {
            // The refused channel is closed first. Closing it releases the process's lock on the file, which is safe
            // only while no other node of this JVM can hold that lock.
            FileChannel refused = channel.isOpen() ? REFUSED.remove(key) : null;
            try (channel) {
                if (refused != null) {
                    refused.close();
                }
            }
        }
    }
}
