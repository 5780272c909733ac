package io.mandate.election.guard.file;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.WrongElectionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Guards a file as {@link FileGuard} does, in the same format. A failure of the disk is an
 * {@link UncheckedIOException}, whose message says whether anything was written. A file of another election is an
 * {@link IllegalStateException}.
 *
 * @apiNote Kept for compatibility.
 * @deprecated use {@link FileGuard}
 */
@Deprecated
public final class VersionedFile {
    /** Replaced by {@link FileGuard#CONTENT_BYTES_MAX}. */
    public static final int CONTENT_BYTES_MAX = FileGuard.CONTENT_BYTES_MAX;
    /** Replaced by {@link Guard#NAME_CHARS_MAX}. */
    public static final int OPERATION_ID_CHARS_MAX = Guard.NAME_CHARS_MAX;
    /** Replaced by {@link Guard#RESULT_BYTES_MAX}. */
    public static final int RESULT_BYTES_MAX = Guard.RESULT_BYTES_MAX;

    private final FileGuard guard;

    private VersionedFile(FileGuard guard) {
        this.guard = guard;
    }

    /** Replaced by {@link FileGuard#at(Path)}. */
    public static VersionedFile at(Path path) {
        return new VersionedFile(FileGuard.at(path));
    }

    /** Replaced by {@link FileGuard#retention}. */
    public VersionedFile retaining(Duration age, int count) {
        return new VersionedFile(guard.retention(age, count));
    }

    /** Replaced by {@link FileGuard#withoutPlainCopy}. */
    public VersionedFile withoutPlainCopy() {
        return new VersionedFile(guard.withoutPlainCopy());
    }

    /** Replaced by {@link FileGuard#read}. */
    public Optional<FileVersion> read() {
        return translated(guard::read);
    }

    /** Replaced by {@link FileGuard#write}. */
    public FileWrite write(Term term, long expectedVersion, byte[] content) {
        GuardedWrite<FileVersion> write = translated(() -> guard.write(term, expectedVersion, content));
        return write instanceof GuardedWrite.Written<FileVersion> written
                ? new FileWrite.Written(written.present().version())
                : new FileWrite.Conflict(write.present());
    }

    /** Replaced by {@link FileGuard#update}. Returns the version that was written. */
    public FileVersion update(Term term, Function<Optional<FileVersion>, byte[]> change) {
        return translated(() -> guard.update(term, draft -> {
            draft.write(change.apply(draft.present()));
            long version = draft.present().map(FileVersion::version).orElse(0L) + 1;
            return new FileVersion(version, term.token(), FileContent.of(draft.bytes()));
        }));
    }

    /** Replaced by {@link FileGuard#once}. */
    public String once(Term term, String operationId, Function<Optional<FileVersion>, FileEffect> operation) {
        return translated(() -> guard.once(
                term, operationId, draft -> operation.apply(draft.present()).applyTo(draft)));
    }

    /** Replaced by {@link FileGuard#fence}. */
    public void fence(Term term) {
        translated(() -> {
            guard.fence(term);
            return true;
        });
    }

    private static <T> T translated(Supplier<T> call) {
        try {
            return call.get();
        } catch (StaleTokenException | FileDamagedException unchanged) {
            throw unchanged;
        } catch (WrongElectionException wrong) {
            throw new IllegalStateException(wrong.getMessage(), wrong);
        } catch (GuardException failure) {
            boolean plain = !(failure instanceof OutcomeUnknownException);
            throw new UncheckedIOException(
                    failure.getMessage(),
                    plain && failure.getCause() instanceof IOException cause ? cause : new IOException(failure));
        }
    }
}
