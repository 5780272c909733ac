package io.mandate.verify.programs.jobs;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Election;
import io.mandate.election.Schedule;
import io.mandate.election.job.JdbcJob;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/**
 * Something hinders the first four attempts of a job's first slot, while later slots fall due. The argument chooses a
 * group of obstacles, each of which has a job of its own.
 */
final class HinderedSlot {
    private static final int HINDERED_ATTEMPTS = 4;
    private static final Schedule SCHEDULE = Schedule.fixedRate(Duration.ofMillis(500));

    private final Shop shop;
    private final Election election;
    private final DataSource pool;
    private final Map<String, Slot> firstSlots = new LinkedHashMap<>();

    /** A job's first slot. */
    private static final class Slot {
        final AtomicReference<@Nullable Instant> time = new AtomicReference<>();
        private final AtomicInteger attempts = new AtomicInteger();

        /** Counts an attempt of any slot, and returns whether the obstacle is there. */
        boolean hinders(Instant slot) {
            time.compareAndSet(null, slot);
            return slot.equals(time.get()) && attempts.incrementAndGet() <= HINDERED_ATTEMPTS;
        }
    }

    /** A second database, which refuses connections as its driver does while it is down. */
    private static final class Rates extends DelegatingDataSource {
        volatile boolean isDown;

        Rates(DataSource target) {
            super(target);
        }

        @Override
        public Connection getConnection() throws SQLException {
            if (isDown) {
                throw new SQLException("Connection refused", "08001");
            }
            return super.getConnection();
        }
    }

    private interface Step {
        void run(Connection connection, boolean isHindered) throws Exception;
    }

    private HinderedSlot(Shop shop) {
        this.shop = shop;
        this.election = shop.join();
        this.pool = shop.pool(10);
    }

    public static void main(String[] args) throws Exception {
        HinderedSlot program = new HinderedSlot(new Shop(args[0]));
        switch (args[1]) {
            case "secondDatabase" -> program.bySecondDatabase();
            case "otherTransactions" -> program.byOtherTransactions();
            case "connections" -> program.byConnections();
            default -> throw new IllegalArgumentException(args[1]);
        }
        program.report();
        Shop.end();
    }

    private void bySecondDatabase() {
        DataSource second = shop.pool(4);
        readRates("watched", second, JdbcJob::watch);
        readRates("unwatched", second, rates -> rates);
        readRates("lazy", second, rates -> JdbcJob.watch(lazy(rates)));
        readRates("watched-behind-lazy", second, rates -> lazy(JdbcJob.watch(rates)));

        Rates rates = new Rates(second);
        JdbcTemplate reader = new JdbcTemplate(JdbcJob.watch(rates));
        Slot first = firstSlotOf("after-a-piece");
        JdbcJob.startInPieces(election, "after-a-piece", SCHEDULE, pool, (pieces, slot) -> {
            rates.isDown = first.hinders(slot);
            pieces.once("prepare", connection -> Shop.book(connection, "preparation", slot));
            reader.execute("SELECT 1");
            pieces.once("book", connection -> Shop.book(connection, "after-a-piece", slot));
        });
    }

    private static DataSource lazy(DataSource target) {
        return new LazyConnectionDataSourceProxy(target);
    }

    private void readRates(String job, DataSource second, UnaryOperator<DataSource> wrappers) {
        Rates rates = new Rates(second);
        JdbcTemplate reader = new JdbcTemplate(wrappers.apply(rates));
        start(job, pool, (connection, isHindered) -> {
            rates.isDown = isHindered;
            reader.execute("SELECT 1");
        });
    }

    private void byOtherTransactions() {
        shop.outside.execute("CREATE TABLE account AS SELECT id, 0 AS cents FROM generate_series(1, 3) id");
        whileRowIsHeld("lock-timeout", 1, "SET LOCAL lock_timeout = '50ms'; UPDATE account SET cents = 1 WHERE id = 1");
        whileRowIsHeld("nowait", 2, "SELECT * FROM account WHERE id = 2 FOR UPDATE NOWAIT");

        HikariDataSource snapshots = shop.pool(4);
        snapshots.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        String deposit = "UPDATE account SET cents = cents + 1 WHERE id = 3";
        start("serialization", snapshots, (connection, isHindered) -> {
            Shop.execute(connection, "SELECT * FROM account");
            if (isHindered) {
                shop.outside.execute(deposit);
            }
            Shop.execute(connection, deposit);
        });
    }

    private void whileRowIsHeld(String job, int row, String sql) {
        DataSource clerks = shop.pool(1);
        start(job, pool, (connection, isHindered) -> {
            try (Connection clerk = clerks.getConnection()) {
                if (isHindered) {
                    clerk.setAutoCommit(false);
                    Shop.execute(clerk, "SELECT * FROM account WHERE id = " + row + " FOR UPDATE");
                }
                Shop.execute(connection, sql);
            }
        });
    }

    @SuppressWarnings("try")
    private void byConnections() {
        String cut = "SELECT pg_terminate_backend(pg_backend_pid())";
        start(
                "own-connection-is-cut",
                pool,
                (connection, isHindered) -> Shop.execute(connection, isHindered ? cut : "SELECT 1"));

        JdbcTemplate reader = new JdbcTemplate(JdbcJob.watch(shop.pool(2)));
        start(
                "query-of-second-database-is-cut",
                pool,
                (connection, isHindered) -> reader.execute(isHindered ? cut : "SELECT 1"));

        HikariDataSource busy = shop.pool(2);
        busy.setMinimumIdle(2);
        busy.setConnectionTimeout(1_000);
        DataSource watched = JdbcJob.watch(busy);
        start("own-pool-has-no-second-connection", watched, (connection, isHindered) -> {
            try (Connection ofRequest = isHindered ? busy.getConnection() : null) {
                new JdbcTemplate(watched).execute("SELECT 1");
            }
        });
    }

    private Slot firstSlotOf(String job) {
        return firstSlots.computeIfAbsent(job, name -> new Slot());
    }

    private void start(String job, DataSource dataSource, Step step) {
        Slot first = firstSlotOf(job);
        JdbcJob.start(election, job, SCHEDULE, dataSource, (connection, slot) -> {
            step.run(connection, first.hinders(slot));
            Shop.book(connection, job, slot);
        });
    }

    /** Slots run in order, so a job's first row settles the fate of its first slot. */
    private void report() throws Exception {
        for (Map.Entry<String, Slot> each : firstSlots.entrySet()) {
            String job = each.getKey();
            boolean goesOn = Shop.comes(() -> !shop.booked(job).isEmpty());
            int rows = Collections.frequency(
                    shop.booked(job), String.valueOf(each.getValue().time.get()));
            System.out.println(job + (goesOn ? ": rows of the first slot: " + rows : " hangs"));
        }
    }
}
