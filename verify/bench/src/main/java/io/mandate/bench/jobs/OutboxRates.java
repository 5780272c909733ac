package io.mandate.bench.jobs;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.Task;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.google.gson.Gson;
import com.zaxxer.hikari.HikariDataSource;
import io.mandate.bench.page.Findings;
import io.mandate.fixtures.DurablePostgres;
import io.mandate.outbox.Handler;
import io.mandate.outbox.Outbox;
import io.mandate.outbox.Payloads;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Measures the outbox beside db-scheduler in its fastest mode, on one PostgreSQL with fsync, with the same pool and the
 * same number of threads. Each rate is the median of three rounds, in which the two take turns after a round that warms
 * up.
 */
public final class OutboxRates {
    private static final int THREADS = 20;
    private static final int BACKLOG = 20_000;
    private static final int ROUNDS = 3;

    private static final ThreadLocal<Connection> TRANSACTION = new ThreadLocal<>();

    private record Mail(int to) {}

    private final HikariDataSource pool = new HikariDataSource();
    private final Gson json = new Gson();

    private OutboxRates(String url) throws SQLException {
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(THREADS + 2);
        sql("""
                CREATE TABLE sent (recipient int);
                CREATE TABLE scheduled_tasks (task_name text NOT NULL, task_instance text NOT NULL, task_data bytea,
                  execution_time timestamptz NOT NULL, picked boolean NOT NULL, picked_by text,
                  last_success timestamptz, last_failure timestamptz, consecutive_failures int,
                  last_heartbeat timestamptz, version bigint NOT NULL, priority smallint,
                  PRIMARY KEY (task_name, task_instance));
                CREATE INDEX ON scheduled_tasks (execution_time);
                CREATE INDEX ON scheduled_tasks (last_heartbeat)""");
    }

    public static void measure(Findings findings, boolean isShort, Path directory) throws Exception {
        try (DurablePostgres postgres = new DurablePostgres(directory)) {
            OutboxRates bench = new OutboxRates(postgres.address());
            for (int round = -1; round < (isShort ? 1 : ROUNDS); round++) {
                Findings kept = round < 0 ? new Findings() : findings;
                for (boolean writes : List.of(false, true)) {
                    String handlers = writes ? "write in a transaction" : "return";
                    kept.add("Mandate", handlers, bench.outbox(BACKLOG, writes, 0));
                    kept.add("db-scheduler", handlers, bench.dbScheduler(writes));
                }
            }
            findings.add(
                    "Mandate", "messages a second, with ten times the backlog", bench.outbox(10 * BACKLOG, false, 0));
            findings.add(
                    "Mandate",
                    "messages a second, beside a million dead and future rows",
                    bench.outbox(BACKLOG, false, 1_000_000));
            bench.idle(findings);
            bench.pool.close();
        }
    }

    private Outbox open(DataSource source, Handler.Work<Mail> work) {
        Payloads payloads = new Payloads() {
            @Override
            public String write(Object payload) {
                return json.toJson(payload);
            }

            @Override
            public <T> T read(String text, Class<T> type) {
                return json.fromJson(text, type);
            }
        };
        return Outbox.on(source, payloads)
                .open()
                .add(Handler.of("mail", Mail.class, work).withThreads(THREADS));
    }

    private double outbox(int backlog, boolean writes, int idleRows) throws Exception {
        CountDownLatch left = new CountDownLatch(backlog);
        Outbox outbox = open(pool, (mail, delivery) -> {
            if (writes) {
                delivery.completeWith(transaction -> record(transaction, mail.to));
            }
            left.countDown();
        });
        sql("TRUNCATE mandate_outbox, sent");
        sql("INSERT INTO mandate_outbox (id, state, handler, due, payload) SELECT gen_random_uuid(), 0,"
                + " 'mail', n, '{\"to\":' || n || '}' FROM generate_series(1, "
                + backlog + ") n");
        sql("INSERT INTO mandate_outbox (id, state, handler, due, payload) SELECT gen_random_uuid(), n"
                + " % 2 * 4, 'mail', n % 2 * -9e12 + 1e13 + n, '{}' FROM generate_series(1, "
                + idleRows + ") n");
        return rate(left, outbox::start, outbox::close);
    }

    private double dbScheduler(boolean writes) throws Exception {
        CountDownLatch left = new CountDownLatch(BACKLOG);
        Task<Void> task = Tasks.custom("mail", Void.class).execute((instance, _) -> (_, operations) -> {
            if (writes) {
                removeAndRecord(operations::remove, Integer.parseInt(instance.getId()));
            } else {
                operations.remove();
            }
            left.countDown();
        });
        sql("TRUNCATE scheduled_tasks, sent");
        sql("INSERT INTO scheduled_tasks (task_name, task_instance, execution_time, picked, version)"
                + " SELECT 'mail', n, to_timestamp(n), false, 1 FROM generate_series(1, "
                + BACKLOG + ") n");
        // As Spring's proxy does, this lends the thread's transaction to the scheduler.
        DataSource joining = new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                return TRANSACTION.get() == null
                        ? super.getConnection()
                        : new SingleConnectionDataSource(TRANSACTION.get(), true).getConnection();
            }
        };
        Scheduler scheduler = Scheduler.create(joining, task)
                .threads(THREADS)
                .pollUsingLockAndFetch(4, 20)
                .pollingInterval(Duration.ofMillis(100))
                .build();
        return rate(left, scheduler::start, scheduler::stop);
    }

    private void removeAndRecord(Runnable remove, int to) {
        try (Connection transaction = pool.getConnection()) {
            transaction.setAutoCommit(false);
            TRANSACTION.set(transaction);
            record(transaction, to);
            remove.run();
            transaction.commit();
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        } finally {
            TRANSACTION.remove();
        }
    }

    private double rate(CountDownLatch left, Runnable start, Runnable stop) throws Exception {
        sql("ANALYZE");
        sql("CHECKPOINT");
        double count = (double) left.getCount();
        long began = System.nanoTime();
        start.run();
        left.await();
        double rate = count * 1e9 / (System.nanoTime() - began);
        stop.run();
        return rate;
    }

    private void idle(Findings findings) throws Exception {
        BlockingQueue<Long> calls = new LinkedBlockingQueue<>();
        AtomicInteger borrowings = new AtomicInteger();
        DataSource counted = new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                borrowings.incrementAndGet();
                return super.getConnection();
            }
        };
        try (Outbox outbox = open(counted, (_, _) -> calls.add(System.nanoTime()))) {
            outbox.start();
            for (int round = 0; round < 20; round++) {
                Thread.sleep(300);
                try (Connection transaction = pool.getConnection()) {
                    transaction.setAutoCommit(false);
                    outbox.send(transaction, new Mail(round));
                    transaction.commit();
                }
                long committed = System.nanoTime();
                findings.add("Mandate", "ms from a commit to its call, when idle", (calls.take() - committed) / 1e6);
            }
            Thread.sleep(3_000);
            borrowings.set(0);
            Thread.sleep(10_000);
            findings.add("Mandate", "polls a second, when idle", borrowings.get() / 10.0);
        }
    }

    private static void record(Connection transaction, int to) throws SQLException {
        try (PreparedStatement insert = transaction.prepareStatement("INSERT INTO sent VALUES (?)")) {
            insert.setInt(1, to);
            insert.execute();
        }
    }

    private void sql(String text) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(text);
        }
    }
}
