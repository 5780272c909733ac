package io.mandate.election.guard.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The low-level file operations of the file guard: writing with fsync, listing, and reading with a size limit. */
final class Disk {
    /** A file operation that is safe to repeat. */
    interface Step {
        void run() throws IOException;
    }

    private Disk() {}

    static void writeAndFsync(FileChannel file, byte[] bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) {
            file.write(buffer);
        }
        file.force(true);
    }

    /** Fsyncs a directory. An fsync of a file alone does not make its name survive a power loss. */
    static void fsyncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /**
     * Lists a directory, or returns an empty optional if it does not exist. The list includes every file that exists
     * during the whole call, and may include files that are created or deleted meanwhile.
     */
    static Optional<List<Path>> list(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            List<Path> all = new ArrayList<>();
            files.forEach(all::add);
            return Optional.of(all);
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (DirectoryIteratorException failed) {
            throw failed.getCause();
        }
    }

    /**
     * All bytes of a file; empty if there is no such file.
     *
     * @throws FileDamagedException if there are more than {@code bytesMax}
     */
    static Optional<byte[]> read(Path file, int bytesMax) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            if (channel.size() > bytesMax) {
                throw new FileDamagedException(
                        file, "it has " + channel.size() + " bytes, and none was written with more than " + bytesMax);
            }
            ByteBuffer buffer = ByteBuffer.allocate((int) channel.size());
            int read = 0;
            while (read >= 0 && buffer.hasRemaining()) {
                read = channel.read(buffer);
            }
            return Optional.of(buffer.array());
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    /**
     * Runs a step to completion, and then restores the thread's interrupt status. An interrupt closes the file channel
     * that the thread is using, so the step is repeated in that case.
     */
    static void uninterrupted(Step step) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            while (!finished(step)) {
                interrupted = true;
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static boolean finished(Step step) throws IOException {
        try {
            step.run();
            return true;
        } catch (ClosedByInterruptException again) {
            return !Thread.interrupted();
        }
    }
}
