package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.NumberedRun;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Totals;
import io.mandate.election.internal.shared.ExceptionText;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides what a job's record keeps of an exception, whose message may quote the data of the application's users. */
public final class FailureText {
    private static final Pattern CLASS = Pattern.compile("[\\p{javaJavaIdentifierPart}.]+(?=: |; |$)");

    private static final int PIECE_CHARS_MAX = 40;
    private static final int PIECES_MAX = 5;

    private FailureText() {}

    /** Counts the pieces of one kind, and keeps the first names. Thread-safe. */
    public static final class Names {
        private final List<String> first = new ArrayList<>();
        private int count;

        public synchronized void add(String piece) {
            if (count++ < PIECES_MAX) {
                first.add(ExceptionText.shortened(ExceptionText.withoutSecrets(piece), PIECE_CHARS_MAX));
            }
        }

        /**
         * Returns the part of a failure's text that names them; empty if there are none, or if no messages are kept.
         */
        public synchronized String text(String kind, JobPolicy policy) {
            return count == 0 || policy.messagesKept().isZero()
                    ? ""
                    : "; " + kind + ": " + String.join(", ", first)
                            + (count > PIECES_MAX ? " and " + (count - PIECES_MAX) + " more" : "");
        }
    }

    /** Returns the exception's class, and its messages if the job keeps them. */
    public static String of(Throwable thrown, JobPolicy policy) {
        boolean isWrapped = Attempts.Obstacle.of(thrown) != Attempts.Obstacle.NONE
                || (thrown instanceof UndeclaredThrowableException && thrown.getCause() != null);
        Throwable own = isWrapped ? Objects.requireNonNull(thrown.getCause()) : thrown;
        return policy.messagesKept().isZero() ? own.getClass().getName() : ExceptionText.of(own);
    }

    /** Returns the job without the exception messages that are older than {@code kept}. The class names stay. */
    static JobRecord expired(JobRecord job, Duration kept, Instant now) {
        Instant oldest = now.minus(kept);
        UnaryOperator<JobRun> expire = run ->
                !run.failure().isEmpty() && run.ended().orElse(run.began()).isBefore(oldest)
                        ? JobRuns.ended(run, run.ended(), run.result(), withoutMessage(run))
                        : run;
        Totals totals = job.totals();
        return job.with(totals.withRuns(
                totals.last().map(expire),
                totals.earlier().stream()
                        .map(each -> new NumberedRun(each.number(), expire.apply(each.run())))
                        .toList()));
    }

    private static String withoutMessage(JobRun run) {
        return switch (run.result()) {
            case FAILED -> {
                Matcher name = CLASS.matcher(run.failure());
                yield name.lookingAt() ? name.group() : "";
            }
            case SUCCEEDED -> run.failure().split("; ", 2)[0];
            default -> run.failure();
        };
    }
}
