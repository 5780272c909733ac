package io.mandate.election.job;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import io.mandate.election.internal.jdbc.fence.transaction.GuardAccess;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import io.mandate.election.internal.jdbc.runs.JobDatabase;
import io.mandate.election.internal.jdbc.runs.JobRunner;
import io.mandate.election.internal.jdbc.runs.RunPieces;
import io.mandate.election.spi.jdbc.JobTenant;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.Connection;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Guards the runs of one job within a framework's transactions. This class is for integrations; applications use
 * {@link JdbcJob} or their framework's annotation.
 *
 * <p>The framework opens the connections of all its data sources through {@code FrameworkJobs.connect}. While a slot's
 * or piece's transaction is open, a write that would commit outside that transaction then throws an
 * {@link UnguardedWriteException}, and the run's other transactions are fenced. This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class GuardedRuns {
    /**
     * How long the guard keeps the records of slots and pieces. It is so long that only the count limit applies in
     * practice, because a slot may be repeated after an outage of any length.
     */
    private static final Duration RETENTION_AGE = Duration.ofDays(3_650);

    private static final String RESOURCE = Lanes.OF_JOBS;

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

        /** Returns the tenant to which a new transaction of this thread would go. */
        default JobTenant currentTenant() {
            return new OnlyTenant(this);
        }

        /** Returns whether the guard may create its tables in a database or schema that lacks them. */
        default boolean createsTables() {
            return true;
        }

        /**
         * Returns how many runs may have connections of one pool at once, or 0 for the default of
         * {@link JdbcJob#limitTransactions}.
         */
        default int openMax() {
            return 0;
        }
    }

    private record OnlyTenant(Transactions transactions) implements JobTenant {
        @Override
        public void inNew(Work work) throws Exception {
            transactions.inNew(work::run);
        }
    }

    private final JdbcGuard guard;
    private final JobDatabase database;
    private final JobRunner runner;
    private final Map<String, JobDatabase> partitions = new ConcurrentHashMap<>();
    private volatile boolean owesTables;

    /**
     * Creates the runs of a job.
     *
     * @param guard made by {@link #guardOf}
     * @param dataSource from which the transactions get their connections
     */
    public GuardedRuns(JdbcGuard guard, WatchedDataSource dataSource, Transactions transactions) {
        this.database = new JobDatabase(
                dataSource,
                GuardAccess.resourceOf(guard),
                transactions.createsTables(),
                transactions::otherTenant,
                transactions.openMax());
        this.guard = guard;
        this.runner = new JobRunner(
                this::createOwedTables,
                transactions::inNew,
                transactions::currentTenant,
                UnguardedWriteException::new,
                NothingSentException.class::isInstance);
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

    /** Runs work in one fenced transaction, unless the slot has committed before. */
    public void whole(Run run, RunWork work) throws Exception {
        wholeOnConnection(run, connection -> work.run(run));
    }

    void wholeOnConnection(Run run, GuardedAction<Connection> work) throws Exception {
        runner.whole(run, databaseOf(run), work);
    }

    /** Runs work outside any transaction, and fences each transaction that the work begins. */
    public void inPieces(Run run, GuardedAction<Pieces> work) throws Exception {
        inPiecesOnConnections(run, pieces -> work.run(asPieces(pieces)));
    }

    void inPiecesOnConnections(Run run, GuardedAction<RunPieces> work) throws Exception {
        runner.inPieces(run, databaseOf(run), work);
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

    private void createOwedTables() {
        if (owesTables) {
            createTables();
        }
    }

    private static Pieces asPieces(RunPieces pieces) {
        return new Pieces() {
            @Override
            public void once(String name, Runnable work) {
                pieces.within(name, connection -> work.run());
            }

            @Override
            public <T> void forEach(
                    Collection<? extends T> items,
                    Function<? super T, String> name,
                    int parallelism,
                    Consumer<? super T> work) {
                pieces.forEach(items, name, parallelism, item -> connection -> work.accept(item));
            }

            @Override
            public void atLeastOnce(String name, Consumer<String> work) {
                pieces.beforeRecord(name, work::accept);
            }

            @Override
            public void atMostOnce(String name, Runnable work) {
                pieces.afterRecord(name, key -> work.run());
            }
        };
    }
}
