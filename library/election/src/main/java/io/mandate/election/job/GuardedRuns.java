package io.mandate.election.job;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import io.mandate.election.internal.jdbc.fence.transaction.GuardAccess;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedTransaction;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.threads.RunPool;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Guards the runs of one job within a framework's transactions. This class is for integrations; applications use
 * {@link JdbcJob} or their framework's annotation.
 *
 * <p>The framework opens the connections of all its data sources through {@link #connect}. While a slot's or piece's
 * transaction is open, a write that would commit outside that transaction then throws an
 * {@link UnguardedWriteException}, and the run's other transactions are fenced. This class is thread-safe.
 */
public final class GuardedRuns {
    /**
     * How long the guard keeps the records of slots and pieces. It is so long that only the count limit applies in
     * practice, because a slot may be repeated after an outage of any length.
     */
    private static final Duration RETENTION_AGE = Duration.ofDays(3_650);

    private static final String RESOURCE = "job/";

    /** A framework's transactions on the job's data source. */
    @FunctionalInterface
    public interface Transactions {
        /** Runs work with the connection of a new transaction, which commits unless the work throws. */
        void inNew(GuardedAction<Connection> work) throws Exception;

        /**
         * Returns null unless the application has chosen another tenant since the transaction began, and otherwise a
         * text that names both tenants. Called within the work of {@link #inNew}.
         */
        default @Nullable String otherTenant() {
            return null;
        }

        /** Returns whether the guard may create its tables in a database or schema that lacks them. */
        default boolean createsTables() {
            return true;
        }

        /**
         * Returns how many runs may have connections of one pool at once, or 0 for the default of
         * {@link JdbcJob#limitTransactions}.
         *
         * @since 0.1
         */
        default int openMax() {
            return 0;
        }
    }

    private final JdbcGuard guard;
    private final JobDatabase database;
    private final Transactions transactions;
    private final Map<String, JobDatabase> partitions = new ConcurrentHashMap<>();
    private volatile boolean owesTables;

    /**
     * Creates the runs of a job.
     *
     * @param guard made by {@link #guardOf}
     * @param dataSource from which the transactions get their connections
     * @param method is not used
     */
    public GuardedRuns(
            JdbcGuard guard, WatchedDataSource dataSource, Transactions transactions, @Nullable Method method) {
        Lanes lanes = new Lanes(GuardAccess.resourceOf(guard), transactions.createsTables());
        this.database = new JobDatabase(dataSource, lanes, transactions::otherTenant, transactions.openMax());
        this.guard = guard;
        this.transactions = transactions;
    }

    /** Builds the guard of a job. Its resource is {@code job/NAME}, which stays the same if the election is moved. */
    public static JdbcGuard guardOf(String job, JdbcGuardBuilder settings) {
        return settings.resource(RESOURCE + job)
                .retention(RETENTION_AGE, Pieces.PIECES_MAX)
                .build();
    }

    /**
     * Creates the guard's tables if they are missing. If the database fails, each run tries again first, so an
     * application can start during an outage.
     *
     * @throws GuardException if the database fails
     * @since 0.1
     */
    public void createTables() {
        try {
            guard.createTables();
            owesTables = false;
        } catch (RuntimeException failure) {
            owesTables = failure instanceof GuardException;
            throw failure;
        }
    }

    /**
     * Opens a connection, and watches it if this thread works for a run or under a {@link SessionGuard}.
     *
     * @param source the target of the {@link WatchedDataSource} that was asked
     * @param open gets the connection from that target
     */
    public static Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        RunThread thread = RunThread.current();
        if (thread == null) {
            return SessionGuard.connect(source, open);
        }
        boolean isOwn = thread.role() == RunThread.Role.OWN;
        RunFence fence = thread.fence();
        boolean isOfJob = isOwn && fence.database.isOwn(source);
        Runnable endOfUse = isOfJob ? awaitTurn(fence) : () -> {};
        try {
            Connection real = RunThread.unwatched(isOwn ? open : () -> SessionGuard.connect(source, open));
            RunConnection connection = new RunConnection(thread, source, real);
            connection.closed = endOfUse;
            return new ConnectionProxy(connection).proxy;
        } catch (Exception failure) {
            endOfUse.run();
            if (isOfJob && SqlFailures.isOfDatabase(failure)) {
                fence.failureToBegin = failure;
            }
            throw failure;
        }
    }

    /** Waits for the run's turn at the pool. An interruption becomes an {@code SQLException}, as it does in a pool. */
    private static Runnable awaitTurn(RunFence fence) throws SQLException {
        try {
            return fence.turn.use(false);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SQLException(
                    "job '" + fence.run.job() + "' was interrupted while it waited for a connection", interrupted);
        }
    }

    /**
     * Wraps a task that the current thread is about to give to another thread, so that the task stays under the current
     * run or {@link SessionGuard}. A framework should run the returned task in place of the given one.
     */
    public static <T> Callable<T> handOver(Callable<T> task) {
        return RunThread.handOver(SessionGuard.handOver(task));
    }

    /**
     * As {@link #handOver(Callable)}, for a framework that knows more of the task and its executor.
     *
     * @since 0.1
     */
    public static <T> Callable<T> handOver(Callable<T> task, TaskSubmission submission) {
        return RunThread.handOver(SessionGuard.handOver(task, submission));
    }

    /**
     * Returns work that runs on a thread of a fork-join pool of its own, so that a run within it knows the threads of
     * its parallel streams. That thread gets the caller's class loader, MDC and interruptions, and no thread-local.
     *
     * @since 0.1
     */
    public static RunWork inOwnPool(RunWork work) {
        return run -> RunPool.run(() -> work.run(run));
    }

    /**
     * Refuses a write that a framework would send later for the current thread's run, because the write is meant for
     * another tenant than the transaction's. Returns the exception to throw.
     *
     * @param tenants the text from {@link Transactions#otherTenant}
     * @since 0.1
     */
    public static UnguardedWriteException refuseForTenant(String write, String tenants) {
        return Objects.requireNonNull(RunThread.ownRun(), "this thread has no run")
                .refuseForTenant(write, tenants);
    }

    /** Runs work in one fenced transaction, unless the slot has committed before. */
    public void whole(Run run, RunWork work) throws Exception {
        wholeOnConnection(run, connection -> work.run(run));
    }

    void wholeOnConnection(Run run, GuardedAction<Connection> work) throws Exception {
        watch(
                new RunFence(run, databaseOf(run), false),
                fence -> new RunUnits(fence, transactions::inNew).once(run.operationId(), work));
    }

    /** Runs work outside any transaction, and fences each transaction that the work begins. */
    public void inPieces(Run run, GuardedAction<Pieces> work) throws Exception {
        inPiecesOnConnections(run, work::run);
    }

    void inPiecesOnConnections(Run run, GuardedAction<RunPieces> work) throws Exception {
        watch(new RunFence(run, databaseOf(run), true), fence -> {
            RunPieces pieces = new RunPieces(new RunUnits(fence, transactions::inNew));
            work.run(pieces);
            pieces.requireComplete();
        });
    }

    /**
     * Returns the {@code JobDatabase} for a run. Each partition has its own, because it has its own election and fence.
     */
    private JobDatabase databaseOf(Run run) {
        String resource = RESOURCE + run.job();
        return JobPartition.of(run).count() == 1 || resource.equals(guard.resource())
                ? database
                : partitions.computeIfAbsent(resource, database::withResource);
    }

    private void watch(RunFence fence, GuardedAction<RunFence> work) throws Exception {
        try {
            createOwedTables(fence);
            RunThread.asOwnThread(fence, () -> {
                work.run(fence);
                return fence;
            });
        } catch (Exception failure) {
            // Look for the real cause first: frameworks wrap a refusal in their own exceptions, and report a session
            // that a successor has ended as a failed rollback.
            fence.requireNoRefusal();
            requireTerm(fence.run, failure);
            GuardedTransaction lost = fence.lost;
            if (lost != null && !(failure instanceof TermEndedException)) {
                RunThread.unwatched(Executors.callable(() -> lost.sessionLost(failure)));
            }
            throw fence.explained(failure);
        } finally {
            fence.isOver = true;
            fence.turn.end();
        }
        fence.requireNoRefusal();
    }

    private void createOwedTables(RunFence fence) {
        try {
            if (owesTables) {
                createTables();
            }
        } catch (GuardException failure) {
            fence.failureToBegin = failure;
            throw failure;
        }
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
}
