package io.mandate.election.guard.file;

import io.mandate.election.spi.retry.LogText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory {@code <file>.versions}, which holds one immutable file for each version of a guarded file. This class
 * creates the directory, names its files and finds the newest version. {@link FileGuard} explains the algorithm.
 * Thread-safe.
 */
final class VersionDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(VersionDirectory.class);

    /**
     * The kinds of files in the directory, each with a name prefix that precedes the version. Other files are left
     * alone.
     */
    enum Kind {
        VERSION("v"),
        UNFINISHED("unfinished-"),
        COPY("copy-");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }
    }

    /** Matches the rest of a file name after its prefix: the version and, for a temporary file, a unique suffix. */
    private static final Pattern NUMBER = Pattern.compile("(0|[1-9]\\d{0,17})(-.*)?");

    /** A file that belongs to a version. */
    record Member(long version, Path file) {}

    /**
     * The timeout of the search for the newest version, which restarts if a listed version is deleted before it is
     * opened.
     */
    private static final long SEARCH_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final long SEARCH_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Path plain;
    private final Path directory;
    private final FileOptions options;

    /** The newest version that is known to survive a loss of power. */
    private final AtomicLong durable = new AtomicLong();

    private volatile boolean prepared;

    /**
     * Creates an object for the versions of a guarded file, without accessing the disk.
     *
     * @param plain the absolute path of the guarded file
     */
    VersionDirectory(Path plain, FileOptions options) {
        this.plain = plain;
        this.directory = plain.resolveSibling(plain.getFileName() + ".versions");
        this.options = options;
    }

    Path plain() {
        return plain;
    }

    Path path(long version) {
        return directory.resolve(Kind.VERSION.prefix + version);
    }

    /** Returns a path for a temporary file of this kind and version, with a random suffix that no other writer uses. */
    Path temporary(Kind kind, long version) {
        return directory.resolve(kind.prefix + version + "-" + UUID.randomUUID());
    }

    /** Reads the newest version, and makes sure that it survives a power loss before returning it. */
    Revision newest() throws IOException {
        long began = System.nanoTime();
        while (true) {
            Optional<List<Path>> files = Disk.list(directory);
            options.steps().accept(WriteStep.LISTED);
            if (files.isEmpty() && !isForeign()) {
                return Revision.NONE;
            }
            OptionalLong largest = largest(files.orElse(List.of()));
            if (largest.isPresent()) {
                long version = largest.getAsLong();
                Optional<byte[]> bytes = Disk.read(path(version), Revision.FILE_BYTES_MAX);
                if (bytes.isPresent()) {
                    makeDurable(version);
                    return Revision.decode(bytes.get(), version, path(version));
                }
            }
            pause(began);
        }
    }

    /** Whether this version is the newest version on the disk. */
    boolean isNewest(long version) throws IOException {
        long began = System.nanoTime();
        while (true) {
            OptionalLong largest = largest(Disk.list(directory).orElse(List.of()));
            options.steps().accept(WriteStep.LISTED);
            if (largest.isPresent() && Files.exists(path(largest.getAsLong()))) {
                return largest.getAsLong() == version;
            }
            pause(began);
        }
    }

    private static OptionalLong largest(List<Path> files) {
        return members(Kind.VERSION, files).stream().mapToLong(Member::version).max();
    }

    /** Files of a kind, in the order of their versions. */
    List<Member> members(Kind kind) throws IOException {
        return members(kind, Disk.list(directory).orElse(List.of()));
    }

    private static List<Member> members(Kind kind, List<Path> files) {
        List<Member> members = new ArrayList<>();
        for (Path file : files) {
            String name = file.getFileName().toString();
            if (name.startsWith(kind.prefix)) {
                Matcher number = NUMBER.matcher(name).region(kind.prefix.length(), name.length());
                if (number.matches()) {
                    members.add(new Member(Long.parseLong(number.group(1)), file));
                }
            }
        }
        members.sort(Comparator.comparingLong(Member::version));
        return members;
    }

    /**
     * Throws if the plain file exists without its directory of versions, and otherwise returns false. Overwriting such
     * a file could lose data, and starting with a new fence could admit a stale token.
     */
    private boolean isForeign() throws IOException {
        if (!options.plainCopy() || Files.notExists(plain) || Files.exists(directory)) {
            return false;
        }
        throw new FileSystemException(
                plain.toString(),
                directory.toString(),
                "the file is there, but its versions are not: if it was guarded before, restore them from a"
                        + " backup; if not, move it away, and write its content as the first version");
    }

    private void pause(long beganNanos) throws IOException {
        if (System.nanoTime() - beganNanos > SEARCH_NANOS_MAX) {
            throw new FileSystemException(
                    directory.toString(),
                    null,
                    "no version was found for " + TimeUnit.NANOSECONDS.toSeconds(SEARCH_NANOS_MAX)
                            + " s: if they were removed, restore them from a backup; if the directory was never used,"
                            + " remove it; if others write all the time, let them write less often");
        }
        LockSupport.parkNanos(SEARCH_PAUSE_NANOS);
    }

    void makeDurable(long version) throws IOException {
        if (version > durable.get()) {
            Disk.fsyncDirectory(directory);
            durable.accumulateAndGet(version, Math::max);
        }
    }

    /** Creates the directory if there is none, with version 0 in it. Called before each write. */
    void prepare() throws IOException {
        if (prepared) {
            return;
        }
        Path parent = directory.resolveSibling("");
        try {
            NetworkFileSystems.refuse(parent);
        } catch (NoSuchFileException missing) {
            throw new NoSuchFileException(
                    parent.toString(), null, "there is no such directory: create it, or correct the path of the file");
        }
        String fresh = directory.getFileName() + "-new-";
        if (Files.notExists(directory)) {
            begin(directory.resolveSibling(fresh + UUID.randomUUID()));
        }
        // Delete the temporary directories of writers that died or were slower, since the real one now exists.
        for (Path file : Disk.list(parent).orElse(List.of())) {
            if (file.getFileName().toString().startsWith(fresh)) {
                discard(file);
            }
        }
        Disk.fsyncDirectory(parent);
        prepared = true;
    }

    /**
     * Builds the directory with version 0 under a temporary name, and renames it into place. Only the first such rename
     * succeeds, because a rename replaces only an empty directory, and this one is never empty.
     */
    private void begin(Path fresh) throws IOException {
        Files.createDirectory(fresh);
        try {
            Path first = fresh.resolve(path(0).getFileName());
            try (FileChannel file = FileChannel.open(first, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                Disk.writeAndFsync(file, Revision.NONE.encoded());
            }
            Disk.fsyncDirectory(fresh);
            Files.move(fresh, directory, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException failed) {
            if (Files.notExists(directory)) {
                throw failed;
            }
        } finally {
            discard(fresh);
        }
    }

    private void discard(Path fresh) throws IOException {
        try {
            Files.deleteIfExists(fresh.resolve(path(0).getFileName()));
            Files.deleteIfExists(fresh);
        } catch (DirectoryNotEmptyException beingMade) {
            LOG.debug("directory-left-to-its-maker file={}", LogText.word(fresh));
        }
    }
}
