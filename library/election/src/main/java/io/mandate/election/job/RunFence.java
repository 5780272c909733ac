package io.mandate.election.job;

import io.mandate.election.Run;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.spi.jdbc.Callers;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The state that all connections of one guarded job run share, found through a thread-local. It tracks whether one of
 * them has a fenced transaction open, which only one may at a time. It also remembers the first refused write, so that
 * the run fails even if the job catches that exception.
 */
final class RunFence {
    private static final ThreadLocal<@Nullable RunFence> CURRENT = new ThreadLocal<>();

    /** How long the tasks of a failed run stay refused. One that lasts longer may serve others by then. */
    private static final Duration AFTERMATH = Duration.ofMinutes(1);

    final Run run;
    final @Nullable Method method;
    final DataSource dataSource;
    final boolean inPieces;
    private final JdbcGuard guard;
    private volatile boolean held;
    private volatile boolean inPiece;
    private volatile boolean over;
    private volatile @Nullable Long failedNanos;
    private volatile boolean sessionLost;
    private volatile boolean fenceFailed;
    private volatile @Nullable UnguardedWriteException refusal;

    RunFence(Run run, JdbcGuard guard, DataSource dataSource, @Nullable Method method, boolean inPieces) {
        this.method = method;
        this.run = run;
        this.guard = guard;
        this.dataSource = dataSource;
        this.inPieces = inPieces;
    }

    /** Returns the state of the run on this thread; null if there is none. */
    static @Nullable RunFence current() {
        return CURRENT.get();
    }

    /** Makes a call whose connections are not watched: those of the guard, and those behind a watched connection. */
    static <T> T unwatched(Callable<T> call) throws Exception {
        RunFence before = CURRENT.get();
        CURRENT.set(null);
        try {
            return call.call();
        } finally {
            CURRENT.set(before);
        }
    }

    void begin() {
        CURRENT.set(this);
    }

    void end() {
        over = true;
        CURRENT.remove();
    }

    boolean isOver() {
        return over;
    }

    /** A piece lasts beyond its commit, until the listeners of its transaction have run. */
    void setInPiece(boolean within) {
        inPiece = within;
    }

    /** Whether the run may begin a fenced transaction now. */
    boolean isBetweenPieces() {
        return inPieces && !inPiece && !held;
    }

    /** False in the listeners after a commit, and after the run. */
    boolean canStillFail() {
        return !over && (held || isBetweenPieces());
    }

    void failed() {
        failedNanos = System.nanoTime();
    }

    boolean hasJustFailed() {
        Long failed = failedNanos;
        return failed != null && System.nanoTime() - failed < AFTERMATH.toNanos();
    }

    boolean isHeld() {
        return held;
    }

    FencedTransaction enter(Connection connection) throws Exception {
        try {
            FencedTransaction fenced = unwatched(() -> guard.enter(run.term(), connection));
            held = true;
            return fenced;
        } catch (SQLException failure) {
            fenceFailed = true;
            throw failure;
        }
    }

    /** Notes that a fenced transaction has lost its session. */
    void lostSession() {
        sessionLost = true;
    }

    boolean hasLostSession() {
        return sessionLost;
    }

    /** Whether the database has failed in a way that the job's work has not caused. */
    boolean wasHindered() {
        return sessionLost || fenceFailed;
    }

    /** Throws unless the transaction may commit. */
    void confirm(FencedTransaction fenced) throws SQLException {
        requireNoRefusal();
        run.term().requireValid(Duration.ZERO);
        fenced.confirm();
    }

    void release() {
        held = false;
    }

    /** Remembers a refusal, because a run that catches it would otherwise succeed without that write. */
    UnguardedWriteException refuse(String statement, String why) {
        UnguardedWriteException refused = new UnguardedWriteException(
                "job '" + run.job() + "' may not run \"" + statement + "\" in " + Callers.inApplication() + ": " + why);
        if (refusal == null) {
            refusal = refused;
            failed();
        }
        return refused;
    }

    void requireNoRefusal() {
        UnguardedWriteException first = refusal;
        if (first != null) {
            throw first;
        }
    }
}
