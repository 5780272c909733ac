package io.mandate.election.job;

import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jdbc.runs.RunPieces;
import io.mandate.election.internal.jdbc.sessions.SparedSessions;
import io.mandate.election.internal.jdbc.sql.Transaction;
import io.mandate.election.internal.jdbc.turns.PoolShare;
import io.mandate.election.internal.jobs.driver.ElectionCheck;
import io.mandate.election.internal.jobs.driver.RunPlaces;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.shared.JobForm;
import io.mandate.election.internal.shared.integration.JobOwner;
import io.mandate.election.internal.threads.RunPool;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.Connection;
import java.time.Instant;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Starts an exactly-once job without a framework.
 *
 * @apiNote For applications with jobs.
 */
public final class JdbcJob {
    /** The work of one slot. */
    @FunctionalInterface
    public interface Work {
        /**
         * Does the work in the transaction of the given connection.
         *
         * @param connection the transaction's connection, which the library commits and closes
         * @param slot when the run was due
         * @throws Exception if the run fails; its transaction is rolled back
         */
        void run(Connection connection, Instant slot) throws Exception;
    }

    /** The work of one slot of a long job. */
    @FunctionalInterface
    public interface WorkInPieces {
        /** Does the work outside any transaction, and writes within pieces. */
        void run(JdbcPieces pieces, Instant slot) throws Exception;
    }

    /** {@link Pieces} whose work gets the connection of its transaction. */
    @FunctionalInterface
    public interface JdbcPieces {
        /** As {@link Pieces#once}. A checked exception becomes the cause of a guard's exception. */
        void once(String name, GuardedAction<Connection> work);

        /** As {@link Pieces#atLeastOnce}. */
        default void atLeastOnce(String name, GuardedAction<String> work) {
            once(name, connection -> work.run(name));
        }

        /** As {@link Pieces#atMostOnce}. The work gets a key as in {@link #atLeastOnce}, for a message's id. */
        default void atMostOnce(String name, GuardedAction<String> work) {
            once(name, connection -> work.run(name));
        }
    }

    /** The work of one partition for one slot. */
    @FunctionalInterface
    public interface PartitionWork {
        /** Does the work outside any transaction, and writes within pieces. */
        void run(JobPartition partition, JdbcPieces pieces, Instant slot) throws Exception;
    }

    private record Guarded(ElectionCheck check, JobForm form, RunWork work)
            implements RunWork, JobForm.Declared, RunPool.Wanted, ElectionCheck.Checked {
        @Override
        public void run(Run run) throws Exception {
            work.run(run);
        }
    }

    /** The data sources whose tables an earlier job has checked. If the tables are gone, the next run creates them. */
    private static final Set<DataSource> PREPARED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private JdbcJob() {}

    /**
     * Returns a data source on which a job's writes outside its transaction throw an {@link UnguardedWriteException}. A
     * {@link SessionGuard} guards its connections too. Use it throughout the application. For all other work it behaves
     * like the given data source.
     */
    public static WatchedDataSource watch(DataSource dataSource) {
        if (dataSource instanceof WatchedDataSource watched) {
            return watched;
        }
        SparedSessions spared = new SparedSessions();
        return Proxies.of(SparedSessions.Holder.class, (method, arguments) -> switch (method.getName()) {
            case "unwatched" -> dataSource;
            case "sparedSessions" -> spared;
            case "getConnection" ->
                RunContext.current()
                        .connect(dataSource, () -> (Connection) Proxies.forward(dataSource, method, arguments));
            default -> Proxies.forward(dataSource, method, arguments);
        });
    }

    /**
     * Sets how many runs of exactly-once jobs may have connections of this data source at once. Further runs wait in
     * order, and the wait does not count towards their time limit; a job in pieces queues again for each piece. The
     * default is the largest number below half of the pool, but at least 1. A pool that does not report its size is
     * assumed to have 10 connections. The default gives way if no run makes progress for 30 s, as long as two
     * connections stay free. A number that is set here does not.
     *
     * @throws IllegalArgumentException if the number is below 1
     */
    public static void limitTransactions(DataSource dataSource, int runs) {
        if (runs < 1) {
            throw new IllegalArgumentException(
                    "with a limit of " + runs + " open transactions no job could run: choose at least 1");
        }
        PoolShare.limit(watch(dataSource).unwatched(), runs);
    }

    /**
     * Starts a job whose writes commit once for each slot, and creates the guard's tables if they are missing. Runs
     * that were missed or aborted are {@linkplain MissedRuns#CATCH_UP made up for}, and failed runs are
     * {@linkplain FailedRuns#RETRY retried}.
     *
     * @param name the {@linkplain io.mandate.election.ScheduleBuilder#name name} of the job, which no other
     *     exactly-once job on this database may have
     * @throws io.mandate.election.guard.GuardException if the tables cannot be created
     * @throws IllegalStateException if the job has committed in another election, which was not renamed to this one, or
     *     if it runs with another count of partitions
     */
    public static LeaderSchedule start(
            Election election, String name, Schedule schedule, DataSource dataSource, Work work) {
        return describe(election, name, schedule).startRuns(guarded(name, dataSource, work));
    }

    private static ScheduleBuilder describe(Election election, String name, Schedule schedule) {
        return election.schedule(schedule)
                .name(name)
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY);
    }

    /** As {@link #start}, for a long job that commits in {@link Pieces}. */
    public static LeaderSchedule startInPieces(
            Election election, String name, Schedule schedule, DataSource dataSource, WorkInPieces work) {
        return describe(election, name, schedule).startRuns(guardedInPieces(name, dataSource, work));
    }

    /**
     * As {@link #startInPieces}, for a job whose {@linkplain ScheduleBuilder#partitions partitions} run on all
     * instances.
     */
    public static LeaderSchedule startPartitioned(
            Election election,
            String name,
            Schedule schedule,
            int partitions,
            DataSource dataSource,
            PartitionWork work) {
        return startPartitioned(election, name, schedule, partitions, RunPlaces.DEFAULT, dataSource, work);
    }

    /**
     * As the method without {@code atOnce}, which is the {@linkplain ScheduleBuilder#partitionsAtOnce most runs} of the
     * job's partitions on one instance.
     */
    public static LeaderSchedule startPartitioned(
            Election election,
            String name,
            Schedule schedule,
            int partitions,
            int atOnce,
            DataSource dataSource,
            PartitionWork work) {
        return describe(election, name, schedule)
                .partitions(partitions)
                .partitionsAtOnce(atOnce)
                .startRuns(guardedPartitioned(name, dataSource, work));
    }

    /**
     * Returns the work that {@link #start} schedules, for a schedule with other settings or for a test. Creates the
     * guard's tables if they are missing.
     */
    public static RunWork guarded(String name, DataSource dataSource, Work work) {
        Objects.requireNonNull(work, "work");
        return workOf(
                name,
                watch(dataSource),
                JobForm.ONE_TRANSACTION,
                runs -> run -> runs.wholeOnConnection(run, connection -> work.run(connection, run.slot())));
    }

    /** As {@link #guarded}, for {@link #startInPieces}. */
    public static RunWork guardedInPieces(String name, DataSource dataSource, WorkInPieces work) {
        Objects.requireNonNull(work, "work");
        return guardedPartitioned(name, dataSource, (partition, pieces, slot) -> work.run(pieces, slot));
    }

    /** As {@link #guarded}, for {@link #startPartitioned}. */
    public static RunWork guardedPartitioned(String name, DataSource dataSource, PartitionWork work) {
        Objects.requireNonNull(work, "work");
        return workOf(
                name,
                watch(dataSource),
                JobForm.PIECES,
                runs -> run -> runs.inPiecesOnConnections(
                        run, pieces -> work.run(JobPartition.of(run), onConnections(pieces), run.slot())));
    }

    private static JdbcPieces onConnections(RunPieces pieces) {
        return new JdbcPieces() {
            @Override
            public void once(String name, GuardedAction<Connection> work) {
                pieces.within(name, work);
            }

            @Override
            public void atLeastOnce(String name, GuardedAction<String> work) {
                pieces.beforeRecord(name, work);
            }

            @Override
            public void atMostOnce(String name, GuardedAction<String> work) {
                pieces.afterRecord(name, work);
            }
        };
    }

    private static RunWork workOf(
            String name, WatchedDataSource dataSource, JobForm form, Function<GuardedRuns, RunWork> inRuns) {
        JdbcGuard guard = GuardedRuns.guardOf(name, JdbcGuard.on(dataSource.unwatched()));
        if (!PREPARED.contains(dataSource.unwatched())) {
            guard.createTables();
            PREPARED.add(dataSource.unwatched());
        }
        GuardedRuns.Transactions transactions = work -> {
            try (Transaction transaction = Transaction.begin(dataSource, null)) {
                work.run(transaction.connection());
                transaction.commit();
            }
        };
        return new Guarded(
                JobOwner.read(name, guard).check(),
                form,
                inRuns.apply(new GuardedRuns(guard, dataSource, transactions)));
    }
}
