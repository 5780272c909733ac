package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.NumberedRun;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Totals;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides what a job's record keeps of an exception, whose message may quote the data of the application's users. */
public final class FailureText {
    private static final Pattern CLASS = Pattern.compile("[\\p{javaJavaIdentifierPart}.]+(?=: |$)");

    private FailureText() {}

    /**
     * Returns the exception's class and the first line of its message. The further lines are omitted, because databases
     * quote a row's values there.
     */
    public static String of(Throwable thrown, JobPolicy policy) {
        boolean isWrapped = Attempts.Obstacle.of(thrown) != Attempts.Obstacle.NONE
                || (thrown instanceof UndeclaredThrowableException && thrown.getCause() != null);
        Throwable own = isWrapped ? Objects.requireNonNull(thrown.getCause()) : thrown;
        String message = own.getLocalizedMessage();
        return own.getClass().getName()
                + (message == null || policy.messagesKept().isZero()
                        ? ""
                        : ": " + message.strip().lines().findFirst().orElse(""));
    }

    /** Returns the job without the exception messages that are older than {@code kept}. The class names stay. */
    static JobRecord expired(JobRecord job, Duration kept, Instant now) {
        Instant oldest = now.minus(kept);
        UnaryOperator<JobRun> expire = run -> run.result() == JobRun.Result.FAILED
                        && run.ended().orElse(run.began()).isBefore(oldest)
                ? JobRuns.ended(run, run.ended(), run.result(), classOf(run.failure()))
                : run;
        Totals totals = job.totals();
        return job.with(totals.withRuns(
                totals.last().map(expire),
                totals.earlier().stream()
                        .map(each -> new NumberedRun(each.number(), expire.apply(each.run())))
                        .toList()));
    }

    private static String classOf(String failure) {
        Matcher name = CLASS.matcher(failure);
        return name.lookingAt() ? name.group() : "";
    }
}
