package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.NumberedRun;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Totals;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import java.lang.reflect.UndeclaredThrowableException;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides what a job's record keeps of an exception, whose message may quote the data of the application's users. */
public final class FailureText {
    private static final Pattern CLASS = Pattern.compile("[\\p{javaJavaIdentifierPart}.]+(?=: |; |$)");

    /** A URL after its scheme, also in JSON. One with a blank goes on while its words look like a path or a query. */
    private static final Pattern URL =
            Pattern.compile(":(?://|\\\\/\\\\/)([^\\s\"]*+(?: [^\\s\"&/]*+[&/][^\\s\"]*+)*+)");

    private static final Pattern JDBC_WITHOUT_HOST = Pattern.compile("(jdbc:\\w+:)(?![\\w:]*//)[^\\s\"]+");

    private static final int READ_CHARS_MAX = 4_000;
    private static final int CAUSE_CHARS_MAX = 200;
    private static final int PIECE_CHARS_MAX = 40;
    private static final int PIECES_MAX = 5;

    private FailureText() {}

    /** Counts the pieces of one kind, and keeps the first names. Thread-safe. */
    public static final class Names {
        private final List<String> first = new ArrayList<>();
        private int count;

        public synchronized void add(String piece) {
            if (count++ < PIECES_MAX) {
                first.add(JobRecordText.shortened(withoutSecrets(piece), PIECE_CHARS_MAX));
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

    /**
     * Returns the class and the first line of the message, of the exception and of its root cause. The further lines
     * are omitted, because databases quote a row's values there.
     */
    public static String of(Throwable thrown, JobPolicy policy) {
        boolean isWrapped = Attempts.Obstacle.of(thrown) != Attempts.Obstacle.NONE
                || (thrown instanceof UndeclaredThrowableException && thrown.getCause() != null);
        Throwable own = isWrapped ? Objects.requireNonNull(thrown.getCause()) : thrown;
        return policy.messagesKept().isZero() ? own.getClass().getName() : of(own);
    }

    /** As {@link #of(Throwable, JobPolicy)}, with the messages. */
    public static String of(Throwable own) {
        String text = JobRecordText.shortened(lineOf(own));
        String cause = JobRecordText.shortened(lineOf(rootOf(own)), CAUSE_CHARS_MAX);
        return rootOf(own) == own || text.contains(cause) ? text : text + "; caused by " + cause;
    }

    private static Throwable rootOf(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(100)
                .toList()
                .getLast();
    }

    private static String lineOf(Throwable thrown) {
        String message = thrown.getLocalizedMessage();
        if (message != null && rootOf(thrown) instanceof URISyntaxException malformed) {
            message = message.replace(malformed.getInput(), malformed.getInput().replaceAll("[\\s\"]", "_"));
        }
        return thrown.getClass().getName()
                + (message == null
                        ? ""
                        : ": "
                                + withoutSecrets(
                                        message.strip().lines().findFirst().orElse("")));
    }

    /** Keeps only the scheme and the host of each URL, because a login, a path or a query can have a secret. */
    private static String withoutSecrets(String line) {
        String text = JDBC_WITHOUT_HOST
                .matcher(JobRecordText.shortened(line, READ_CHARS_MAX))
                .replaceAll("$1…");
        return URL.matcher(text).replaceAll(url -> Matcher.quoteReplacement("://" + hostOf(url.group(1))));
    }

    private static String hostOf(String afterScheme) {
        String authority = afterScheme.split("[/?#;\\\\ ]", 2)[0];
        String rest = afterScheme.substring(authority.length());
        // A password may have any character, so what looks like the host may be a part of it.
        boolean isInDoubt = rest.contains("@") && (authority.contains(":") || authority.contains("@"));
        return isInDoubt
                ? "…"
                : authority.substring(authority.lastIndexOf('@') + 1) + (rest.length() > 1 ? "/…" : rest);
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
