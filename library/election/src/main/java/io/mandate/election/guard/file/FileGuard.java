package io.mandate.election.guard.file;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.NestedWrites;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A guard for a file on a local POSIX file system with hard links. A write takes effect only if the file still has the
 * version that the writer has read, and only if no larger fencing token has written. This holds for all processes of
 * one machine, at whichever point a process is paused.
 *
 * <pre>{@code
 * FileGuard ledger = FileGuard.at(Path.of("/srv/billing/ledger.csv"));
 * election.runWhileLeading(term -> ledger.update(term, file -> file.write(file.text() + nextLine())));
 * }</pre>
 *
 * <h2>Layout</h2>
 *
 * <pre>
 * ledger.csv                           a copy of the newest version's content, for other programs
 * ledger.csv.versions/
 *     v41, v42                         versions: token, operations, content and checksum in one immutable file
 *     unfinished-43-6f1d…              a writer is writing version 43
 *     copy-42-9a30…                    a writer is copying version 42
 * </pre>
 *
 * The version with the largest number is the current state of the file. The plain copy is replaced atomically, and only
 * by a newer copy, after a write has taken effect and before the write returns. If the writer dies in between, the next
 * write replaces the copy. Content that other programs write to the copy is ignored and overwritten; the attributes of
 * the copy are kept.
 *
 * <h2>Algorithm</h2>
 *
 * The guard holds no lock during a write. If a writer were paused while it held a lock, its successor would wait,
 * perhaps for ever; and if the successor broke the lock, the old writer would write when it woke. A write that is based
 * on version n takes these steps:
 *
 * <ol>
 *   <li>Read version n, the newest, and compare tokens.
 *   <li>Announce: create an unfinished file whose name says n+1.
 *   <li>Check again: go on only if n is still the newest.
 *   <li>Write the unfinished file, and fsync it.
 *   <li>Name the version: link(2) the unfinished file to {@code v(n+1)}. The link fails if that name exists, or if the
 *       unfinished file was deleted. At this moment the write takes effect.
 *   <li>Fsync the directory.
 *   <li>Overtake: list the directory, and delete every unfinished file for n+1 and before.
 *   <li>Prune: delete the versions up to n+1-k, oldest first, for a constant k of at least 1.
 *   <li>Replace the plain copy in the same way: announce, check, write, fsync, and rename over the plain file.
 * </ol>
 *
 * A reader lists the directory, opens the largest version listed, and begins again if that file no longer exists. A
 * listing guarantees only that it includes every file that exists from its beginning to its end (POSIX, readdir).
 *
 * <p>The following statements hold together, by induction over the steps of all processes:
 *
 * <ol>
 *   <li><b>A version that was pruned is never named again.</b> Suppose a writer names t after the writer that named m
 *       &gt; t has pruned it. The steps of that writer were: name m, list and delete unfinished files, delete t. If the
 *       late writer announced before that listing, its unfinished file was deleted before t was, and its link fails. If
 *       it announced after the listing, it checked after m was named, and found t-1 to be the newest, which contradicts
 *       statement 2.
 *   <li><b>What is read was the newest at some moment of the read.</b> Let s be the newest when the listing began. If s
 *       is listed, the version that is opened is s, or was named since. If s is not listed, it was deleted meanwhile,
 *       and every version before s was deleted before it, because older versions are deleted first and, by statement 1,
 *       do not return: so no version before s can be opened, even if it is listed. The check of a writer finds that a
 *       version exists after it was listed, which amounts to the same.
 *   <li><b>There is one version n+1, and its token is not smaller than that of n.</b> By statement 1, the link succeeds
 *       once. Its writer compared its token with that of n, whose content never changes.
 * </ol>
 *
 * So the comparison and the write are one step, wherever a writer is paused, and a write has taken effect exactly if
 * its link succeeded. (Hazard pointers also announce first and check afterwards: M. Michael, 2004. Here, however, other
 * writers delete an announcement instead of respecting it.) The directory itself is created under another name with
 * version 0 in it, and moved to its name by rename(2), which fails if it would replace a directory that is not empty.
 * So the directory is created only once, and is never empty.
 *
 * <p>The plain copy is only ever replaced by a newer copy. The writer of m deletes the copies announced for versions
 * before m, and renames its own copy afterwards. A writer that announces its copy of an older version after that
 * checks, finds m, and gives up.
 *
 * <h2>Crashes</h2>
 *
 * The old version is the newest before the link, the new version is the newest after the link, and both versions are
 * complete. A process that dies leaves at most an unfinished file, which the next write deletes. If power is lost
 * between the link and the end of the directory's fsync, either version may be the newest afterwards. No caller has
 * seen the new version in that case, because readers also fsync the directory before they return a version for the
 * first time. Pruning begins when the newer version is on the disk. A damaged newest version is detected by its
 * checksum, and is never skipped.
 *
 * <h2>Limits</h2>
 *
 * All writers must run on one machine. On NFS, SMB and similar file systems, and on object stores mounted as files,
 * directory listings come from caches, so the guard refuses the common file systems of these kinds. The content has at
 * most {@value #CONTENT_BYTES_MAX} bytes, and takes about eleven times its size on the disk.
 *
 * <p>This class is immutable and thread-safe. Threads compete for the file in the same way as processes.
 *
 * @apiNote For applications.
 */
public final class FileGuard implements Guard<FileDraft> {
    /**
     * The maximum size of the content, in bytes: 16 MiB. Every write writes the whole content twice, and every read
     * checks the whole content in memory.
     */
    public static final int CONTENT_BYTES_MAX = 16 << 20;

    /** How long a writer keeps retrying while it loses every race against other writers. */
    private static final long CONTENTION_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(1), Duration.ofMillis(64));

    private final Path path;
    private final FileOptions options;
    private final VersionDirectory directory;
    private final Publication publication;
    private final NestedWrites nested;

    private FileGuard(Path path, FileOptions options) {
        this.path = path;
        this.options = options;
        this.directory = new VersionDirectory(path, options);
        this.publication = new Publication(directory, options, Files::createLink);
        this.nested = new NestedWrites(path, path.toString());
    }

    /**
     * Returns a guard for the file at the given path. The directory of the file must exist. This method reads and
     * writes nothing.
     *
     * @throws IllegalArgumentException if the path has no file name, or is not on a POSIX file system
     */
    public static FileGuard at(Path path) {
        return at(path, FileOptions.DEFAULT);
    }

    static FileGuard at(Path path, FileOptions options) {
        Path absolute = path.toAbsolutePath().normalize();
        if (absolute.getFileName() == null) {
            throw new IllegalArgumentException(path + " names no file: give the path of a file below it");
        }
        if (!absolute.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            throw new IllegalArgumentException(path
                    + " is not on a POSIX file system, whose links the guard needs: run it on Linux or macOS, or guard"
                    + " an object or a database");
        }
        return new FileGuard(absolute, options);
    }

    /**
     * Returns a guard for the same file that remembers {@linkplain #once operations} for the given age and count. Later
     * writes drop the operations that exceed either bound, and a repetition of a dropped operation runs again.
     *
     * <p>An operation keeps the retention of the guard that recorded it, and only operations with the same retention
     * count against that retention. The latest 16 operations, or {@code count} if that is less, are kept regardless of
     * their age, because a clock may be wrong.
     *
     * @param age from one second to ten years, by the wall clocks of the writers; the default is 7 days
     * @param count from 1 to 1,024; the default is 256
     * @throws IllegalArgumentException if the age or the count is out of its bounds
     */
    public FileGuard retention(Duration age, int count) {
        return new FileGuard(path, options.retention(age, count));
    }

    /**
     * Returns a guard for the same file that keeps no plain copy at the file's path. Writes take about half as long,
     * and an existing file at that path is left unchanged.
     */
    public FileGuard withoutPlainCopy() {
        return new FileGuard(path, options.withoutPlainCopy());
    }

    /**
     * Reads the newest version, or returns an empty optional if the file has never been written. The result includes
     * every write that had returned, or that any process had read, before this call.
     *
     * @throws GuardException if the file cannot be read, or if there is a plain file without versions
     * @throws FileDamagedException if the newest version is damaged
     */
    public Optional<FileVersion> read() {
        try {
            return Optional.ofNullable(directory.newest().shown());
        } catch (IOException failed) {
            throw new GuardException(path + " could not be read: " + Causes.describe(failed), failed);
        }
    }

    /**
     * Replaces the content if the file has the expected version, and reports a conflict otherwise.
     *
     * @param expectedVersion the {@link FileVersion#version} that was read, or 0 if the file has never been written
     * @param content up to {@value #CONTENT_BYTES_MAX} bytes
     * @throws GuardException in the cases that {@link Guard} describes, and if the newest version is damaged or the
     *     disk fails
     * @throws IllegalArgumentException if the content is too long, or the expected version is negative
     */
    public GuardedWrite<FileVersion> write(Term term, long expectedVersion, byte[] content) {
        if (expectedVersion < 0) {
            throw new IllegalArgumentException("there is no version " + expectedVersion + ": expect 0 or more");
        }
        FileContent own = FileContent.of(content);
        return attempt(term, () -> {
            Revision present = admit(term);
            if (present.version() == expectedVersion) {
                Revision next = next(term, present, own, retained(present));
                if (publication.publish(term, next)) {
                    return new GuardedWrite.Written<>(next.asVersion());
                }
            }
            return new GuardedWrite.Conflict<>(admit(term).shown());
        });
    }

    /**
     * Runs the work on a draft of the newest version, and writes the draft as the next version. The work is retried if
     * another writer has written meanwhile.
     *
     * @param work the change, which must write to this file only through the draft
     * @throws GuardException in the cases that {@link Guard} describes, and if the newest version is damaged, the disk
     *     fails, or every attempt within 10 s conflicts with another writer
     * @throws io.mandate.election.guard.OutcomeUnknownException if the disk failed after the new version became
     *     visible, so that the version may not survive a power loss
     * @throws IllegalStateException if called within the work of another write of the same term to this file
     */
    @Override
    public <T extends @Nullable Object> T update(Term term, GuardedWork<FileDraft, T> work) {
        return untilFirst(term, present -> {
            FileDraft draft = new FileDraft(present);
            T result = nested.run(term, () -> work.run(draft));
            return publication.publish(term, next(term, present, draft.take(), retained(present)), draft.isWritten())
                    ? new Done<>(result)
                    : null;
        });
    }

    /**
     * Changes the file as {@link #update} does, but only once for the given operation id. The id and the result are
     * stored in the same version as the change.
     *
     * @see #retention
     */
    @Override
    public String once(Term term, String operationId, GuardedWork<FileDraft, String> operation) {
        Guard.requireName("operation id", operationId);
        return untilFirst(term, present -> {
            Optional<String> before = CompletedOperation.result(present.operations(), operationId);
            if (before.isPresent()) {
                // Fence before returning the stored result. The caller acts on it, so an earlier leader must no longer
                // be able to change the file.
                return shutsOutEarlierTerms(term, present) ? new Done<>(before.get()) : null;
            }
            FileDraft draft = new FileDraft(present);
            String result = Guard.requireResult(operationId, nested.run(term, () -> operation.run(draft)));
            Instant now = Instant.ofEpochMilli(options.clock().millis());
            List<CompletedOperation> operations = CompletedOperation.with(
                    present.operations(), new CompletedOperation(operationId, result, now, options.retention()));
            return publication.publish(term, next(term, present, draft.take(), operations), draft.isWritten())
                    ? new Done<>(result)
                    : null;
        });
    }

    /**
     * Shuts out earlier terms by writing a version with unchanged content, unless this term has already written. A
     * plain copy that is up to date is not replaced.
     */
    @Override
    public void fence(Term term) {
        untilFirst(term, present -> shutsOutEarlierTerms(term, present) ? new Done<>(true) : null);
    }

    private boolean shutsOutEarlierTerms(Term term, Revision present) throws IOException {
        return present.fence().equals(Fence.of(term))
                || publication.publish(term, next(term, present, present.content(), retained(present)), false);
    }

    /** Reads the newest version and returns it. Throws if the term has ended, or the version's fence refuses it. */
    private Revision admit(Term term) throws IOException {
        term.requireValid(Duration.ZERO);
        Revision present = directory.newest();
        present.fence().admit(path.toString(), term);
        options.steps().accept(WriteStep.COMPARED);
        return present;
    }

    private static Revision next(
            Term term, Revision present, FileContent content, List<CompletedOperation> operations) {
        return new Revision(present.version() + 1, Fence.of(term), operations, content);
    }

    private List<CompletedOperation> retained(Revision present) {
        return CompletedOperation.retained(present.operations(), options.clock().instant(), options.retention());
    }

    private interface Write<R extends @Nullable Object> {
        R done() throws Exception;
    }

    private interface WriteUpon<R extends @Nullable Object> {
        /** Tries to write on top of the given version. Returns null if another writer was faster. */
        @Nullable
        Done<R> done(Revision present) throws Exception;
    }

    /** The result of a successful attempt. The wrapper distinguishes a null result from a conflict. */
    private record Done<R extends @Nullable Object>(R result) {}

    private <R extends @Nullable Object> R untilFirst(Term term, WriteUpon<R> write) {
        return attempt(term, () -> {
            long began = System.nanoTime();
            for (int conflicts = 0; ; conflicts++) {
                Done<R> done = write.done(admit(term));
                if (done != null) {
                    return done.result();
                }
                if (System.nanoTime() - began > CONTENTION_NANOS_MAX) {
                    throw new IOException(
                            "other writers won each race for " + TimeUnit.NANOSECONDS.toSeconds(CONTENTION_NANOS_MAX)
                                    + " s; reduce the number of concurrent writers, or try again");
                }
                pause(conflicts);
            }
        });
    }

    private <R extends @Nullable Object> R attempt(Term term, Write<R> write) {
        nested.refuse(term);
        try {
            return write.done();
        } catch (Exception failed) {
            throw GuardException.unchecked(path.toString(), term, failed);
        }
    }

    /** Sleeps before a retry. The pause is random, so that two conflicting writers do not keep colliding. */
    private static void pause(int conflictsBefore) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(PAUSES.pauseUpToBound(conflictsBefore, ThreadLocalRandom.current())
                .toNanos());
    }
}
