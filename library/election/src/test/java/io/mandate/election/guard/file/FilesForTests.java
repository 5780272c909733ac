package io.mandate.election.guard.file;

import io.mandate.election.Term;
import java.nio.file.Path;
import java.time.Clock;
import java.util.function.Consumer;

/** Versioned files that can be stopped at a step, or live by another clock. */
final class FilesForTests {
    private FilesForTests() {}

    static FileGuard at(Path path, int versionsKept, Consumer<WriteStep> steps) {
        return FileGuard.at(
                path,
                new FileOptions(
                        Clock.systemUTC(),
                        FileOptions.RETENTION_AGE_DEFAULT,
                        FileOptions.RETENTION_COUNT_DEFAULT,
                        true,
                        versionsKept,
                        steps));
    }

    static FileOptions options(Clock clock) {
        return new FileOptions(
                clock,
                FileOptions.RETENTION_AGE_DEFAULT,
                FileOptions.RETENTION_COUNT_DEFAULT,
                true,
                FileOptions.VERSIONS_KEPT,
                step -> {});
    }

    /** Adds one to the number that the file holds, and returns it. */
    static long increment(FileGuard file, Term term) {
        return file.update(term, draft -> {
            long next = 1
                    + draft.present()
                            .map(FileVersion::text)
                            .map(Long::parseLong)
                            .orElse(0L);
            draft.write(Long.toString(next));
            return next;
        });
    }
}
