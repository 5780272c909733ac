package io.mandate.server.files;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Files that only their owner may read, on file systems that have POSIX permissions. Thread-safe. */
public final class PrivateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
    private static final Set<PosixFilePermission> DIRECTORY = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");

    /** Writes what a file contains. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private PrivateFiles() {}

    /** Creates a directory if it is missing. An empty one gets mode 0700; one that others can enter is logged. */
    public static void createDirectory(Path directory) throws IOException {
        Files.createDirectories(directory);
        if (!Directories.isPosix(directory)
                || Files.getPosixFilePermissions(directory).equals(DIRECTORY)) {
            return;
        }
        try (Stream<Path> files = Files.list(directory)) {
            if (files.findAny().isEmpty()) {
                Files.setPosixFilePermissions(directory, DIRECTORY);
                return;
            }
        } catch (FileSystemException ofAnotherOwner) {
            LOG.debug("mode-not-set directory={}", directory, ofAnotherOwner);
        }
        LOG.warn(
                "directory-not-private directory={} mode={} remedy=\"chmod 700\"",
                directory,
                PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
    }

    /** Opens a file for writing at its end, and creates it with mode 0600 if it is missing. */
    public static FileChannel append(Path file) throws IOException {
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return Directories.isPosix(file)
                ? FileChannel.open(file, options, PosixFilePermissions.asFileAttribute(FILE))
                : FileChannel.open(file, options);
    }

    /** Writes a file with mode 0600. It has its name when it is complete and durable; until then it ends in ".part". */
    public static void write(Path file, Content content) throws IOException {
        Path target = file.toAbsolutePath();
        Path part = Files.createTempFile(requireNonNull(target.getParent()), target.getFileName() + ".", ".part");
        try {
            try (FileChannel channel = append(part)) {
                content.writeTo(Channels.newOutputStream(channel));
                channel.force(true);
            }
            Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
            fsyncNameOf(target);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** Makes a file's directory entry durable: otherwise a crash can lose a file whose content was fsynced. */
    public static void fsyncNameOf(Path file) throws IOException {
        Directories.force(requireNonNull(file.toAbsolutePath().getParent()));
    }

    /**
     * Checks the mode of a private key. One that everybody can read is only logged, because Kubernetes mounts secrets
     * so.
     *
     * @throws IllegalArgumentException if everybody can write it
     */
    public static void checkKey(Path key) {
        Set<PosixFilePermission> mode;
        try {
            mode = Directories.isPosix(key) ? Files.getPosixFilePermissions(key) : FILE;
        } catch (IOException unreadable) {
            return; // reading it fails with a better message
        }
        if (mode.contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new IllegalArgumentException(
                    "private key " + key + " can be replaced by every user: run chmod 600 on it");
        }
        if (mode.contains(PosixFilePermission.OTHERS_READ)) {
            LOG.warn("key-not-private file={} mode={} remedy=\"chmod 600\"", key, PosixFilePermissions.toString(mode));
        }
    }
}
