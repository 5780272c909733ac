package io.mandate.testkit.job;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.internal.LockRequests;
import io.mandate.election.internal.OutsideEffects;
import io.mandate.election.spi.FrameworkJobs;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated application instance in a {@link JobCheck}. It runs the job once on its own thread, and can be paused or
 * crashed before a chosen SQL statement or commit. Thread-safe.
 */
final class Instance {
    /** The state that a successor's run has reached while the leader is paused. */
    enum Progress {
        ENDED,
        WAITS_FOR_DATABASE,
        WAITS_ELSEWHERE
    }

    /**
     * The step before which a run has stopped.
     *
     * @param number the step's number among all steps of that run, counted from 1
     */
    record Stop(Step step, int number, Position position) {
        @Override
        public String toString() {
            return "before step " + number + ", " + step;
        }
    }

    /** The maximum number of steps in a run. It is limited because a check's duration grows with its square. */
    static final int STEPS_MAX = 1_000;

    private static final long TIMEOUT_SECONDS = 120;
    private static final ThreadLocal<@Nullable Instance> OF_THREAD = new ThreadLocal<>();

    final Trace trace = new Trace();
    final LateLocks locks = new LateLocks();

    /** Whether each write of the application is sent twice, which shows whether it is idempotent. */
    final boolean doublesWrites;

    private final Position stopsAt;
    private final List<Step> escaped = new ArrayList<>();
    private Position next = Position.START;
    private int steps;
    private int callsBegun;
    private int callsEnded;
    private long lastStepNanos = System.nanoTime();
    private long longestStepNanos;
    private @Nullable Stop stop;
    private boolean stopped;
    private boolean crashed;
    private boolean ended;
    private boolean wasRefused;
    private @Nullable Throwable failure;

    /** @param stopsAt the run stops before its first step at or after this position */
    Instance(Position stopsAt, boolean doublesWrites) {
        this.doublesWrites = doublesWrites;
        this.stopsAt = stopsAt;
    }

    /** Returns the instance that runs its job on the current thread, or null on any other thread. */
    static @Nullable Instance ofThread() {
        return OF_THREAD.get();
    }

    void start(RunWork job, Run run) {
        Thread thread = new Thread(
                () -> {
                    try {
                        // Make an exactly-once job stay on this thread. It would otherwise move to its own pool, where
                        // the
                        // thread-local is not set.
                        FrameworkJobs.inOwnPool(same -> {
                                    OF_THREAD.set(this);
                                    LockRequests.follow(request -> locks.requested(request.lock(), request::isHeld));
                                    OutsideEffects.watchThisThread(piece -> before(
                                            new Step("the work of piece " + piece, "no transaction", true), true));
                                    job.run(run);
                                })
                                .run(run);
                        end(null);
                    } catch (Throwable thrown) {
                        end(thrown);
                    }
                },
                "job-check");
        thread.setDaemon(true);
        thread.start();
    }

    private synchronized void end(@Nullable Throwable thrown) {
        failure = thrown;
        ended = true;
        noteProgress();
    }

    private void noteProgress() {
        long nowNanos = System.nanoTime();
        longestStepNanos = Math.max(longestStepNanos, nowNanos - lastStepNanos);
        lastStepNanos = nowNanos;
        notifyAll();
    }

    /**
     * Called before each step. Blocks while this instance is paused, and throws once it has crashed.
     *
     * @param isOwn whether it is one of the job's {@linkplain Position own steps}
     */
    synchronized void before(Step step, boolean isOwn) throws SQLException, InterruptedException {
        if (!ended) {
            steps++;
            Position position = isOwn ? next.ownStep() : next;
            next = position.next();
            if (stop == null && !position.isBefore(stopsAt)) {
                stop = new Stop(step, steps, position);
                stopped = true;
            }
        }
        noteProgress();
        while (stopped) {
            wait();
        }
        if (crashed) {
            throw new SQLNonTransientConnectionException("the check has crashed this instance", "08006");
        }
    }

    /**
     * Makes a JDBC call, and records that the run is waiting for the database meanwhile, and whether the call fails.
     */
    Object inDatabase(Callable<Object> call) throws Exception {
        synchronized (this) {
            callsBegun++;
            notifyAll();
        }
        try {
            return call.call();
        } catch (SQLException refused) {
            synchronized (this) {
                wasRefused = true;
            }
            throw refused;
        } finally {
            synchronized (this) {
                callsEnded++;
                notifyAll();
            }
        }
    }

    /**
     * Notes writes whose transaction has committed without a guard's record of an operation, so that a successor may
     * repeat them.
     */
    synchronized void escaped(List<Step> writes) {
        escaped.addAll(writes);
    }

    synchronized void forgetWrites() {
        escaped.clear();
    }

    synchronized void wake() {
        stopped = false;
        notifyAll();
    }

    synchronized void crash() {
        crashed = true;
        wake();
    }

    /** Waits until the run stops or ends. Returns where it has stopped, or null if it has ended before its position. */
    synchronized @Nullable Stop awaitStop() throws InterruptedException {
        require(() -> ended || stopped);
        return stop;
    }

    /** Waits until the run ends, and returns what it has thrown, or null if it has succeeded. */
    synchronized @Nullable Throwable awaitEnd() throws InterruptedException {
        require(() -> ended);
        return failure;
    }

    /** Waits until the run ends, or stays too long within one call of the database or between two calls. */
    synchronized Progress awaitEndUnlessBlocked(long inCallNanos, long betweenCallsNanos) throws InterruptedException {
        while (!ended && steps <= STEPS_MAX) {
            boolean isInCall = callsBegun > callsEnded;
            int before = callsBegun + callsEnded;
            BooleanSupplier goesOn = () -> ended || callsBegun + callsEnded != before;
            await(goesOn, isInCall ? inCallNanos : betweenCallsNanos);
            if (!goesOn.getAsBoolean()) {
                return isInCall ? Progress.WAITS_FOR_DATABASE : Progress.WAITS_ELSEWHERE;
            }
        }
        return ended ? Progress.ENDED : Progress.WAITS_FOR_DATABASE;
    }

    private void require(BooleanSupplier condition) throws InterruptedException {
        await(condition, TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
        if (!condition.getAsBoolean()) {
            crash();
            throw new AssertionError("a run has not ended within " + TIMEOUT_SECONDS + " s, after " + steps
                    + " steps: give it less data, and run the check outside a transaction");
        }
    }

    private void await(BooleanSupplier condition, long nanos) throws InterruptedException {
        long endNanos = System.nanoTime() + nanos;
        while (!condition.getAsBoolean() && endNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
        }
    }

    /** Whether the run has failed, and the database has refused one of its calls. */
    synchronized boolean wasStoppedByDatabase() {
        return failure != null && wasRefused;
    }

    synchronized int steps() {
        return steps;
    }

    synchronized long longestStepNanos() {
        return longestStepNanos;
    }

    synchronized List<Step> escapedWrites() {
        return List.copyOf(escaped);
    }

    /** Returns those of the {@link #escapedWrites} that the job has not declared as unguarded. */
    synchronized List<Step> guardedWrites() {
        return escaped.stream().filter(write -> !write.isDeclared()).toList();
    }
}
