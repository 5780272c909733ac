package io.mandate.election.job;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import io.mandate.election.internal.DatabaseOutageException;
import io.mandate.election.internal.sql.SqlFailures;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Guards the runs of one job within a framework's transactions. This class is for integrations; applications use
 * {@link JdbcJob} or their framework's annotation.
 *
 * <p>The framework opens the connections of all its data sources through {@link #connect}. A run's write outside the
 * fence then throws an {@link UnguardedWriteException}. This class is thread-safe.
 */
public final class GuardedRuns {
    /** A slot is repeated however long the outage was, so in effect only their number limits the records. */
    private static final Duration RETENTION_AGE = Duration.ofDays(3_650);

    /** A framework's transactions on the job's data source. */
    @FunctionalInterface
    public interface Transactions {
        /** Runs work with the connection of a new transaction, which commits unless the work throws. */
        void inNew(GuardedAction<Connection> work) throws Exception;
    }

    private final JdbcGuard guard;
    private final DataSource dataSource;
    private final Transactions transactions;
    private final @Nullable Method method;

    /**
     * Creates the runs of a job.
     *
     * @param guard made by {@link #guardOf}
     * @param dataSource from which the transactions get their connections
     * @param method that does the work and nothing else, so that its lambdas belong to the job; null if there is none
     */
    public GuardedRuns(
            JdbcGuard guard, WatchedDataSource dataSource, Transactions transactions, @Nullable Method method) {
        this.method = method;
        this.guard = guard;
        this.dataSource = dataSource.unwatched();
        this.transactions = transactions;
    }

    /** Builds the guard of a job. Its resource is {@code job/NAME}, which stays the same if the election is moved. */
    public static JdbcGuard guardOf(String job, JdbcGuardBuilder settings) {
        return settings.resource("job/" + job)
                .retention(RETENTION_AGE, Pieces.PIECES_MAX)
                .build();
    }

    /**
     * Opens a connection, and watches it if this thread works for a run or under a {@link SessionGuard}.
     *
     * @param source the target of the {@link WatchedDataSource} that was asked
     * @param open gets the connection from that target
     */
    public static Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        RunFence fence = RunFence.current();
        if (fence == null) {
            OtherThreads.Work work = OtherThreads.find();
            Connection real = TermSessions.connect(source, open);
            return work == null
                    ? real
                    : new ConnectionProxy(real, new RunConnection(work.run(), work::beforeWrite, real)).proxy;
        }
        Connection real = RunFence.unwatched(open);
        return new ConnectionProxy(real, new RunConnection(fence, source, real)).proxy;
    }

    /** Returns what a framework should run in place of a task that this thread gives to another one. */
    public static <T> Callable<T> handOver(Callable<T> task) {
        return OtherThreads.handOver(TermSessions.handOver(task));
    }

    /** Runs work in one fenced transaction, unless the slot has committed before. */
    public void whole(Run run, RunWork work) throws Exception {
        wholeOnConnection(run, connection -> work.run(run));
    }

    void wholeOnConnection(Run run, GuardedAction<Connection> work) throws Exception {
        watch(new RunFence(run, guard, dataSource, method, false), fence -> once(run.operationId(), work));
    }

    /** Runs work outside any transaction, and fences each transaction that the work begins. */
    public void inPieces(Run run, GuardedAction<Pieces> work) throws Exception {
        inPiecesOnConnections(run, work::run);
    }

    void inPiecesOnConnections(Run run, GuardedAction<RunPieces> work) throws Exception {
        watch(new RunFence(run, guard, dataSource, method, true), fence -> {
            RunPieces pieces = new RunPieces(fence, this::once);
            work.run(pieces);
            pieces.requireComplete();
        });
    }

    private void watch(RunFence fence, GuardedAction<RunFence> work) throws Exception {
        fence.begin();
        OtherThreads.begin(fence);
        try {
            work.run(fence);
        } catch (Exception failure) {
            fence.failed();
            fence.end();
            // Frameworks wrap a refusal, and report a session that a successor has ended as a failed rollback.
            fence.requireNoRefusal();
            requireTerm(fence.run, failure);
            if (fence.hasLostSession() && !(failure instanceof TermEndedException)) {
                guard.throwIfEvicted(fence.run.term(), failure);
            }
            throw fence.wasHindered() || SqlFailures.isOutage(failure)
                    ? new DatabaseOutageException(fence.run.job(), failure)
                    : failure;
        } finally {
            fence.end();
            OtherThreads.end(fence);
        }
        fence.requireNoRefusal();
    }

    private static void requireTerm(Run run, Exception failure) {
        try {
            run.term().requireValid(Duration.ZERO);
        } catch (TermEndedException over) {
            if (!(failure instanceof GuardException || failure instanceof TermEndedException)) {
                over.addSuppressed(failure);
                throw over;
            }
        }
    }

    private void once(String operationId, GuardedAction<Connection> work) throws Exception {
        transactions.inNew(connection -> connection.unwrap(RunConnection.class).once(operationId, same -> {
            work.run(connection);
            return "";
        }));
    }
}
