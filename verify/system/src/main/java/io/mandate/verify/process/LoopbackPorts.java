package io.mandate.verify.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Ports on loopback that belong to one cluster, also while its servers restart.
 *
 * <p>A port from binding to 0 is in the kernel's ephemeral range. While its server is down, any outgoing connection on
 * the machine can take it, and the restart fails. So ports are taken from below that range, and claimed by a lock on
 * one byte of a file that all test JVMs of this user share: the byte at offset N is for port N. The kernel releases
 * such locks when the JVM ends, however it ends.
 */
public final class LoopbackPorts implements AutoCloseable {
    /** Well-known servers use lower ports. */
    private static final int FIRST_PORT = 12_000;

    /** FreePorts uses the ports from here on; Linux has its ephemeral ports from 32768 on. */
    private static final int LAST_PORT = 22_000;

    /** More random picks than this are never all taken on a healthy machine. */
    private static final int PICKS_MAX = 2_000;

    /** Never closed: POSIX drops all of a process's locks on a file when the process closes any descriptor of it. */
    private static @Nullable FileChannel sharedLockFile;

    private final List<FileLock> locks = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    private LoopbackPorts() {}

    /** Claims {@code count} ports on which nothing listens now. */
    public static LoopbackPorts claim(int count) {
        LoopbackPorts claimed = new LoopbackPorts();
        SplittableRandom random = new SplittableRandom();
        for (int pick = 0; pick < PICKS_MAX && claimed.ports.size() < count; pick++) {
            claimed.tryClaim(random.nextInt(FIRST_PORT, LAST_PORT));
        }
        if (claimed.ports.size() < count) {
            claimed.close();
            throw new IllegalStateException("no " + count + " free ports between " + FIRST_PORT + " and " + LAST_PORT);
        }
        return claimed;
    }

    /** A claimed port, by its number from 0. */
    public int get(int index) {
        return ports.get(index);
    }

    @Override
    public void close() {
        for (FileLock lock : locks) {
            try {
                lock.release();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        locks.clear();
    }

    private void tryClaim(int port) {
        try {
            FileLock lock = lockFile().tryLock(port, 1, false);
            if (lock == null) {
                return;
            }
            if (isFree(port)) {
                locks.add(lock);
                ports.add(port);
            } else {
                lock.release();
            }
        } catch (OverlappingFileLockException e) {
            // Another cluster of this JVM has claimed it: try the next.
            return;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot claim a port", e);
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static synchronized FileChannel lockFile() throws IOException {
        FileChannel channel = sharedLockFile;
        if (channel == null) {
            String user = System.getProperty("user.name");
            Path path = Path.of(System.getProperty("java.io.tmpdir"), "mandate-verify-ports-" + user + ".lock");
            channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            sharedLockFile = channel;
        }
        return channel;
    }
}
