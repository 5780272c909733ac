package io.mandate.bench.guards;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.bench.page.Findings;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.fixtures.DurablePostgres;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.fixtures.ServedStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;

/**
 * The time of a job's short transactions with and without a {@link SessionGuard}, and of a request's borrowing beside
 * that job. Both sides have the same JVM and pool, and take turns in the order A B B A.
 */
public final class SessionGuardCost {
    private static final int BLOCKS = 10;

    /** A borrowing takes so little time that the machine's speed changes between long blocks. */
    private static final int BLOCKS_OF_REQUESTS = 200;

    private static final int BORROWINGS_PER_BLOCK = 10_000;

    private SessionGuardCost() {}

    /** Each side makes ten blocks of so many transactions, after two blocks of warm-up. */
    public static void measure(Findings findings, int transactions, Path directory) throws Exception {
        try (DurablePostgres durable = new DurablePostgres(directory);
                ServedStore fast = ServedStore.postgres();
                MariaDb mariaDb = MariaDb.start(directory);
                LeaseStore store = Stores.open(fast.address());
                Election election = Election.on(store)
                        .name("bench")
                        .ttl(Duration.ofMinutes(1))
                        .join();
                Leadership leadership = election.lead().get()) {
            Term term = leadership.term();
            measureJob(findings, transactions, term, "PostgreSQL", durable.address());
            measureJob(findings, transactions, term, "PostgreSQL without fsync", fast.address());
            measureJob(findings, transactions, term, "MySQL", MySqlProcess.startMySql());
            measureJob(findings, transactions, term, "MariaDB", mariaDb.url());
            measureRequest(findings, term, fast.address());
        }
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(2);
        return pool;
    }

    private static void measureJob(Findings findings, int transactions, Term term, String server, String url)
            throws Exception {
        try (HikariDataSource pool = pool(url)) {
            transact(pool, "CREATE TABLE counter (id integer PRIMARY KEY, writes bigint)");
            transact(pool, "INSERT INTO counter VALUES (1, 0)");
            DataSource watched = JdbcJob.watch(pool);
            for (int turn = -4; turn < 2 * BLOCKS; turn++) {
                boolean isGuarded = isSecondSide(turn);
                double millis = isGuarded
                        ? SessionGuard.on().call(term, () -> millisOfOne(watched, transactions))
                        : millisOfOne(pool, transactions);
                if (turn >= 0) {
                    findings.add(server, isGuarded ? "guarded" : "plain", millis);
                }
            }
        }
    }

    private static boolean isSecondSide(int turn) {
        return Math.floorMod(turn + 1, 4) >= 2;
    }

    private static double millisOfOne(DataSource pool, int transactions) throws SQLException {
        long startNanos = System.nanoTime();
        for (int done = 0; done < transactions; done++) {
            transact(pool, "UPDATE counter SET writes = writes + 1 WHERE id = 1");
        }
        return (System.nanoTime() - startNanos) / 1e6 / transactions;
    }

    private static void transact(DataSource pool, String sql) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                statement.execute();
            }
            connection.commit();
        }
    }

    private static void measureRequest(Findings findings, Term term, String url) throws Exception {
        try (HikariDataSource pool = pool(url)) {
            DataSource watched = JdbcJob.watch(pool);
            Callable<Double> besideJob = () -> {
                try (Connection ofJob = watched.getConnection()) {
                    ofJob.createStatement().close();
                    return onRequestThread(watched);
                }
            };
            for (int turn = -BLOCKS_OF_REQUESTS; turn < 2 * BLOCKS_OF_REQUESTS; turn++) {
                boolean jobRuns = isSecondSide(turn);
                double micros = jobRuns ? SessionGuard.on().call(term, besideJob) : onRequestThread(watched);
                double unwatched = onRequestThread(pool);
                if (turn >= 0) {
                    findings.add("request", jobRuns ? "beside a job" : "alone", micros);
                    findings.add("request", "unwatched", unwatched);
                }
            }
        }
    }

    /** Returns the microseconds of one borrowing with its close. */
    private static double onRequestThread(DataSource pool) {
        return CompletableFuture.supplyAsync(() -> {
                    long startNanos = System.nanoTime();
                    for (int done = 0; done < BORROWINGS_PER_BLOCK; done++) {
                        try {
                            pool.getConnection().close();
                        } catch (SQLException failure) {
                            throw new IllegalStateException(failure);
                        }
                    }
                    return (System.nanoTime() - startNanos) / 1e3 / BORROWINGS_PER_BLOCK;
                })
                .join();
    }
}
