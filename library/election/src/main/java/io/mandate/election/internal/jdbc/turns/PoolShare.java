package io.mandate.election.internal.jdbc.turns;

import io.mandate.election.internal.jdbc.pools.Pools;
import io.mandate.election.internal.jdbc.turns.Turns.Advice;
import io.mandate.election.internal.jdbc.turns.Turns.Bounds;
import io.mandate.election.internal.jdbc.turns.Turns.Progress;
import io.mandate.election.spi.retry.LogText;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of one connection pool that exactly-once jobs may use. It makes their threads follow the {@link Turns}.
 * Thread-safe.
 */
public final class PoolShare {
    private static final Logger LOG = LoggerFactory.getLogger("io.mandate.election.job.PoolShare");

    /**
     * How often a waiting run checks for a turn. It has to poll, because no event tells it that a holder's term has
     * expired or that the holder is blocked.
     */
    private static final long POLL_NANOS = 250_000_000;

    private static final int NAMES_MAX = 20;

    private static final Map<DataSource, PoolShare> OF_POOLS = new WeakHashMap<>();

    private final Turns<RunTurn> turns = new Turns<>();

    /** The limit that the application has set; 0 if it has set none. */
    private volatile int chosenLimit;

    private PoolShare() {}

    static PoolShare of(DataSource pool) {
        synchronized (OF_POOLS) {
            return OF_POOLS.computeIfAbsent(pool, first -> new PoolShare());
        }
    }

    public static void limit(DataSource source, int turns) {
        of(source).chosenLimit = turns;
    }

    /** @param limit the limit of turns that the job's framework has set; 0 if it has set none */
    static Bounds boundsOf(DataSource source, DataSource pool, int limit) {
        return IntStream.of(limit, of(source).chosenLimit, of(pool).chosenLimit)
                .filter(set -> set > 0)
                .mapToObj(Bounds::chosen)
                .findFirst()
                .or(() -> Pools.sizeOf(pool).stream().mapToObj(Bounds::ofPool).findFirst())
                .orElse(Bounds.OF_UNKNOWN_POOL);
    }

    /** Queues a run, and returns its first advice. */
    synchronized Advice ask(RunTurn run, Bounds bounds, Progress progress) {
        turns.ask(run, bounds, progress, System.nanoTime());
        return poll(run);
    }

    /**
     * Follows the advice for a queued run until the run has a turn.
     *
     * @param look ends the sessions of former leaders, on a connection for which it takes no turn
     */
    void await(RunTurn run, Advice first, Runnable look) throws InterruptedException {
        for (Advice advice = first; !advice.hasTurn(); advice = poll(run)) {
            if (advice == Advice.LOOK) {
                look.run();
                hasLooked(run);
            } else {
                LockSupport.parkNanos(this, POLL_NANOS);
            }
            if (Thread.interrupted()) {
                throw new InterruptedException("interrupted while it waited for a permit to use the pool");
            }
        }
    }

    private synchronized Advice poll(RunTurn run) {
        Advice advice = turns.poll(run, System.nanoTime());
        if (advice == Advice.GO_BESIDE) {
            LOG.info("job-begins-beyond-share job={} running=\"{}\"", LogText.word(run.job()), names(turns.holders()));
        } else if (advice == Advice.WARN) {
            LOG.warn(
                    "jobs-wait-for-pool running=\"{}\" waiting=\"{}\" cause=\"{}\" remedy=\"{}\"",
                    names(turns.holders()),
                    names(turns.queued()),
                    "no running job has returned its connection for 30 s, and no further job may begin",
                    "if a running job waits for a waiting one, or the wait is too long, enlarge the pool or raise"
                            + " mandate.jobs.transactions-max (JdbcJob.limitTransactions)");
        }
        if (advice.hasTurn()) {
            wake();
        }
        return advice;
    }

    private static String names(List<RunTurn> runs) {
        String first = runs.stream().limit(NAMES_MAX).map(RunTurn::job).collect(Collectors.joining(", "));
        return LogText.escaped(first) + (runs.size() > NAMES_MAX ? " and " + (runs.size() - NAMES_MAX) + " more" : "");
    }

    private synchronized void hasLooked(RunTurn run) {
        turns.hasLooked(run);
    }

    synchronized void giveBack(RunTurn run) {
        turns.giveBack(run, System.nanoTime());
        wake();
    }

    synchronized void leave(RunTurn run) {
        turns.leave(run, System.nanoTime());
        wake();
    }

    private void wake() {
        turns.toWake().forEach(run -> LockSupport.unpark(run.thread()));
    }
}
