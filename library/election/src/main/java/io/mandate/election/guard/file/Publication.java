package io.mandate.election.guard.file;

import io.mandate.election.Term;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.spi.retry.LogText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write path of the file guard: writes a new version to a temporary file, publishes it by a hard link, deletes old
 * versions, and updates the plain copy. {@link FileGuard} explains the order of these steps. Thread-safe.
 */
final class Publication {
    private static final Logger LOG = LoggerFactory.getLogger(Publication.class);

    /** Makes a hard link, as link(2) does. Tests make it fail. */
    interface Links {
        void create(Path link, Path existing) throws IOException;
    }

    private final VersionDirectory directory;
    private final FileOptions options;
    private final Links links;
    private final PlainFile plain;

    Publication(VersionDirectory directory, FileOptions options, Links links) {
        this.directory = directory;
        this.options = options;
        this.links = links;
        this.plain = new PlainFile(directory.plain());
    }

    /**
     * Writes a version, if the version before it is still the newest.
     *
     * @return true if the version was written; false if another writer was faster, in which case nothing was written
     * @throws io.mandate.election.TermEndedException if the term is over by its own deadline; nothing was written
     * @throws OutcomeUnknownException if the version was written but may not survive a loss of power, or if the disk
     *     failed and it is unknown whether the version was written
     * @throws IOException if nothing was written
     */
    boolean publish(Term term, Revision next) throws IOException {
        return publish(term, next, true);
    }

    /**
     * Publishes a version as the overload without {@code written} does.
     *
     * @param written false if the work did not write the content, in which case an up-to-date plain file is left alone
     */
    boolean publish(Term term, Revision next, boolean written) throws IOException {
        if (options.plainCopy()) {
            plain.refuseLink();
        }
        directory.prepare();
        if (!name(term, next)) {
            return false;
        }
        try {
            Disk.uninterrupted(() -> directory.makeDurable(next.version()));
        } catch (IOException failed) {
            throw new OutcomeUnknownException(
                    directory.plain().toString(),
                    "version " + next.version() + " was written, but may not survive a loss of power, because the disk"
                            + " failed (" + failed.getMessage() + "); repair the disk, then read the file",
                    failed);
        }
        passed(WriteStep.DURABLE);
        tidy(next, written);
        return true;
    }

    /** Writes the version to a temporary file, and links that to its final name. False if another writer won. */
    private boolean name(Term term, Revision next) throws IOException {
        Path unfinished = directory.temporary(VersionDirectory.Kind.UNFINISHED, next.version());
        try {
            // Close the file before linking it, so that a failure to close cannot fail a write that took effect.
            try (FileChannel file =
                    FileChannel.open(unfinished, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                passed(WriteStep.ANNOUNCED);
                if (!directory.isNewest(next.version() - 1)) {
                    return false;
                }
                passed(WriteStep.CHECKED);
                Disk.writeAndFsync(file, next.encoded());
            }
            passed(WriteStep.FSYNCED);
            term.requireValid(Duration.ZERO);
            return link(directory.path(next.version()), unfinished);
        } finally {
            discard(unfinished);
        }
    }

    private boolean link(Path version, Path unfinished) throws IOException {
        try {
            links.create(version, unfinished);
        } catch (FileAlreadyExistsException | NoSuchFileException overtaken) {
            return false;
        } catch (IOException | UnsupportedOperationException refused) {
            if (!isLinked(version, unfinished, refused)) {
                throw new IOException(
                        version + " could not be created by a hard link: use a local file system that has them, such as"
                                + " ext4, XFS or Btrfs",
                        refused);
            }
        }
        passed(WriteStep.LINKED);
        return true;
    }

    /** Checks whether a link that reported a failure was created anyway, as can happen with an I/O error. */
    private boolean isLinked(Path version, Path unfinished, Exception refused) {
        try {
            // Check the version first: the unfinished file is deleted before a version linked to it is pruned.
            if (Files.notExists(version) && Files.exists(unfinished)) {
                return false;
            }
            return Files.isSameFile(version, unfinished);
        } catch (IOException unreadable) {
            refused.addSuppressed(unreadable);
            throw new OutcomeUnknownException(
                    directory.plain().toString(),
                    "the link to " + version + " failed (" + refused.getMessage() + "), and the directory does not show"
                            + " whether it was made; check the disk, then read the file",
                    refused);
        }
    }

    /**
     * Deletes obsolete files and updates the plain copy. A failure is only logged, because the write has taken effect
     * and the next write repeats these steps.
     */
    private void tidy(Revision newest, boolean written) {
        try {
            Disk.uninterrupted(() -> {
                overtake(newest.version());
                prune(newest.version() - options.versionsKept());
                // It is safe to compare the plain file now: after overtake(), no older copy can replace it.
                if (options.plainCopy() && (written || !plain.shows(newest.content()))) {
                    copy(newest);
                }
            });
        } catch (IOException | RuntimeException failed) {
            LOG.warn(
                    "file-not-tidied file={} version={}: old versions may be left, and the plain file may be old",
                    LogText.word(directory.plain()),
                    newest.version(),
                    failed);
        }
    }

    /** Deletes the unfinished files of writers that are late or dead. */
    private void overtake(long newest) throws IOException {
        for (VersionDirectory.Member unfinished : directory.members(VersionDirectory.Kind.UNFINISHED)) {
            if (unfinished.version() <= newest) {
                Files.deleteIfExists(unfinished.file());
            }
        }
        for (VersionDirectory.Member copy : directory.members(VersionDirectory.Kind.COPY)) {
            if (copy.version() < newest) {
                Files.deleteIfExists(copy.file());
            }
        }
        passed(WriteStep.OVERTAKEN);
    }

    /** Deletes the oldest versions first, so that if a version exists, no later one has been deleted. */
    private void prune(long upTo) throws IOException {
        for (VersionDirectory.Member version : directory.members(VersionDirectory.Kind.VERSION)) {
            if (version.version() <= upTo) {
                Files.deleteIfExists(version.file());
            }
        }
        passed(WriteStep.PRUNED);
    }

    private void copy(Revision newest) throws IOException {
        Path copy = directory.temporary(VersionDirectory.Kind.COPY, newest.version());
        try (FileChannel file = plain.createSuccessor(copy)) {
            passed(WriteStep.COPY_ANNOUNCED);
            if (!directory.isNewest(newest.version())) {
                return;
            }
            passed(WriteStep.COPY_CHECKED);
            Disk.writeAndFsync(file, newest.content().bytes());
            passed(WriteStep.COPY_FSYNCED);
            Files.move(copy, directory.plain(), StandardCopyOption.ATOMIC_MOVE);
            passed(WriteStep.COPIED);
        } catch (NoSuchFileException overtaken) {
            LOG.debug("copy-overtaken file={}", LogText.word(directory.plain()));
        } finally {
            discard(copy);
        }
    }

    private static void discard(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failed) {
            LOG.warn("file-not-removed file={}: the next write removes it", LogText.word(file), failed);
        }
    }

    private void passed(WriteStep step) {
        options.steps().accept(step);
    }
}
