package io.mandate.server.log;

import io.mandate.server.files.Directories;
import io.mandate.server.meter.Histogram;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link LogDisk} of a real node: a directory in the file system that holds the log's segment files. */
final class DirectoryDisk implements LogDisk {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryDisk.class);

    /** An fsync that takes longer than this is logged. It is the default election timeout, and etcd's threshold too. */
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Path directory;
    private final Histogram fsyncs;

    DirectoryDisk(Path directory, Histogram fsyncs) {
        this.directory = directory;
        this.fsyncs = fsyncs;
    }

    /** Opens a directory, which is created durably if it does not exist. */
    static DirectoryDisk at(Path directory, Histogram fsyncs) throws IOException {
        createIfMissing(directory);
        return new DirectoryDisk(directory, fsyncs);
    }

    private static void createIfMissing(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Path parent = Objects.requireNonNull(directory.toAbsolutePath().getParent());
            Files.createDirectories(directory);
            Directories.force(parent);
        }
    }

    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        }
    }

    @Override
    public LogFile create(String name) throws IOException {
        createIfMissing(directory); // the scrub heals a log that was deleted with its directory
        return new DiskFile(directory.resolve(name), StandardOpenOption.CREATE_NEW, fsyncs);
    }

    @Override
    public LogFile open(String name) throws IOException {
        return new DiskFile(directory.resolve(name), StandardOpenOption.WRITE, fsyncs);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public void force() throws IOException {
        Directories.force(directory);
    }

    @Override
    public String toString() {
        return directory.toString();
    }

    /**
     * Written through a channel, whose fsync is {@code fdatasync}; read through a separate handle, because the
     * interrupt of a thread that reads from a channel closes it for all threads.
     */
    private static final class DiskFile implements LogFile {
        private final FileChannel channel;
        private final RandomAccessFile handle;
        private final Histogram fsyncs;

        DiskFile(Path file, StandardOpenOption option, Histogram fsyncs) throws IOException {
            this.fsyncs = fsyncs;
            this.channel = FileChannel.open(file, option, StandardOpenOption.WRITE);
            try {
                this.handle = new RandomAccessFile(file.toFile(), "r");
            } catch (IOException failed) {
                channel.close();
                throw failed;
            }
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
            long offset = position;
            while (bytes.hasRemaining()) {
                offset += channel.write(bytes, offset);
            }
        }

        @Override
        public void read(ByteBuffer into, long position) throws IOException {
            synchronized (handle) {
                handle.seek(position);
                while (into.hasRemaining()) {
                    int count = handle.read(into.array(), into.arrayOffset() + into.position(), into.remaining());
                    if (count < 0) {
                        return;
                    }
                    into.position(into.position() + count);
                }
            }
        }

        @Override
        public void force() throws IOException {
            long startNanos = System.nanoTime();
            channel.force(false);
            long nanos = System.nanoTime() - startNanos;
            fsyncs.observeNanos(nanos);
            if (nanos > SLOW_NANOS) {
                LOG.warn("log-fsync-slow millis={}", TimeUnit.NANOSECONDS.toMillis(nanos));
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            channel.truncate(size);
        }

        @Override
        public void close() throws IOException {
            try (handle) {
                channel.close();
            }
        }
    }
}
