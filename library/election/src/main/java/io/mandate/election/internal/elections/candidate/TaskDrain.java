package io.mandate.election.internal.elections.candidate;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.LogText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the release of a term whose work has returned until its {@link HandedTasks} have returned too, because the
 * successor would refuse their writes (invariant J7). The wait ends with the term, and with the drain timeout unless
 * the tasks' executors wait longer. In a hand-over they have said for how long, and at a shutdown a framework says when
 * they stop. Methods run on the event loop unless they say otherwise.
 */
public final class TaskDrain {
    private static final Logger LOG = LoggerFactory.getLogger(TaskDrain.class);

    /** The tasks are polled, because one that is cancelled or dropped reports nothing. */
    private static final long POLL_NANOS = 10_000_000;

    /**
     * A framework's part in the wait. Its futures complete on the event loop.
     *
     * @param until the term is kept for its tasks at least until this future is done
     * @param begun completes when only tasks keep the term
     * @param overdue completes when the drain timeout has passed, and only tasks keep the term
     */
    public record Prolonged(
            CompletableFuture<?> until, CompletableFuture<Boolean> begun, CompletableFuture<Boolean> overdue) {}

    private final Scheduler loop;
    private final Duration timeout;

    private volatile @Nullable Prolonged prolonged;

    /** When the present term was asked to finish, or its work has returned; null if neither has happened. */
    private @Nullable Moment since;

    private boolean isWaiting;
    private volatile boolean isLeftToFramework;

    TaskDrain(Scheduler loop, Duration timeout) {
        this.loop = loop;
        this.timeout = timeout;
    }

    /** Lets the wait go on after the drain timeout, until the stage completes. Any thread may call this. */
    public Prolonged prolong(CompletionStage<?> until) {
        Prolonged asked =
                new Prolonged(until.toCompletableFuture(), new CompletableFuture<>(), new CompletableFuture<>());
        prolonged = asked;
        return asked;
    }

    /** Returns what completes when the framework that is shutting down stops waiting; empty unless it shuts down. */
    public Optional<CompletableFuture<?>> frameworkStops() {
        return Optional.ofNullable(prolonged).map(Prolonged::until);
    }

    /** Tells a framework that is shutting down whether the only work left runs on its own threads. */
    public void leaveToFramework(boolean isLeft) {
        Prolonged framework = prolonged;
        isLeftToFramework = isLeft && framework != null;
        if (framework != null && isLeft) {
            framework.begun.complete(true);
        }
    }

    /** Whether the framework decides alone how long the remaining work may take. Any thread may call this. */
    public boolean isLeftToFramework() {
        return isLeftToFramework;
    }

    void termBegan() {
        since = null;
    }

    /** Starts the drain timeout, unless it is running, and returns when it has started. */
    Moment start() {
        if (since == null) {
            since = loop.now();
        }
        return since;
    }

    boolean isWaiting() {
        return isWaiting;
    }

    /** Runs the release once the term need not be kept, and at once if it has no tasks. */
    void await(HeldTerm term, Runnable release) {
        Duration waited = Duration.ofNanos(loop.now().nanosSince(start()));
        boolean isOverdue = waited.compareTo(timeout) >= 0;
        Prolonged framework = prolonged;
        boolean hasTasks = term.tasks.anyWithin(isOverdue ? Duration.ZERO : timeout.minus(waited));
        boolean executorsWait = framework == null
                ? term.tasks.anyAwaitedAfter(waited)
                : !framework.until.isDone() && (hasTasks || term.tasks.anyAwaitedAfter(waited));
        isWaiting = ((hasTasks && !isOverdue) || executorsWait) && !term.isOver();
        if (!isWaiting) {
            if (hasTasks && !term.isOver()) {
                logOutlasting(term);
            }
            release.run();
            return;
        }
        loop.schedule(POLL_NANOS, () -> await(term, release));
        if (framework != null) {
            framework.begun.complete(true);
            if (isOverdue) {
                framework.overdue.complete(true);
            }
        }
    }

    private static void logOutlasting(HeldTerm term) {
        LOG.warn(
                "tasks-outlast-hand-over election={} token={} tasks={} consequence=\"their writes fail once the next"
                        + " leader has used the database\" remedy=\"raise the drain timeout, or let the job wait for"
                        + " its tasks\"",
                LogText.word(term.election()),
                term.token(),
                term.tasks.count());
    }
}
