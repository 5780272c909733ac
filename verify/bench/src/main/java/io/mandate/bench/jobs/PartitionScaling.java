package io.mandate.bench.jobs;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.bench.page.Findings;
import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Schedule;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.store.LeaseStore;
import io.mandate.postgres.Postgres;
import io.mandate.store.jdbc.JdbcStore;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Measures how a partitioned job's slot gets shorter with more instances, and what idle partitions cost. */
public final class PartitionScaling implements AutoCloseable {
    private static final int PARTITIONS = 32;
    private static final int TRANSACTIONS_OF_INSTANCE = 2;
    private static final long PIECE_MILLIS = 20;
    private static final int IDLE_INSTANCES = 3;

    private final EmbeddedPostgres postgres;
    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    private PartitionScaling(EmbeddedPostgres postgres) {
        this.postgres = postgres;
    }

    /** A short run has a tenth of the tenants, and of the idle time. */
    public static void measure(Findings findings, boolean isShort, Path directory) throws Exception {
        Path log = directory.resolve("postgres.log");
        try (EmbeddedPostgres postgres = Postgres.start(builder -> builder.setServerConfig("fsync", "on")
                .setServerConfig("synchronous_commit", "on")
                .setServerConfig("max_connections", "1000")
                .setServerConfig("log_parameter_max_length", "0")
                .setServerConfig("log_line_prefix", "%d:")
                .setOutputRedirector(ProcessBuilder.Redirect.appendTo(log.toFile())))) {
            for (int instances : List.of(1, 2, 4, 8)) {
                try (PartitionScaling bench = new PartitionScaling(postgres)) {
                    bench.measureSlots(findings, instances, isShort ? 160 : 1_600);
                }
            }
            try (PartitionScaling bench = new PartitionScaling(postgres)) {
                bench.measureIdle(findings, new StatementLog(log), Duration.ofSeconds(isShort ? 6 : 60));
            }
        }
    }

    /** The first slot is left out, because the partitions may still move. */
    private void measureSlots(Findings findings, int instances, int tenants) throws Exception {
        String database = create("slots_" + instances);
        Duration ideal = Duration.ofMillis(tenants * PIECE_MILLIS / TRANSACTIONS_OF_INSTANCE / instances);
        Schedule schedule = Schedule.fixedRate(Duration.ofSeconds(ideal.toSeconds() * 5 / 4 + 3));
        Map<Instant, Integer> finished = new ConcurrentHashMap<>();
        BlockingQueue<Duration> slots = new LinkedBlockingQueue<>();
        start(database, instances, PARTITIONS, schedule, (partition, pieces, slot) -> {
            for (int tenant = 0; tenant < tenants; tenant++) {
                if (partition.owns(tenant)) {
                    pieces.once("tenant-" + tenant, connection -> Thread.sleep(PIECE_MILLIS));
                }
            }
            if (finished.merge(slot, 1, Integer::sum) == PARTITIONS) {
                slots.add(Duration.between(slot, Instant.now()));
            }
        });
        for (int slot = 0; slot < 3; slot++) {
            Duration took = slots.poll(2, TimeUnit.MINUTES);
            if (took == null) {
                throw new IllegalStateException("no slot has ended on " + instances + " instances");
            } else if (slot > 0) {
                findings.add(instances + " instances", "slot", (double) took.toMillis());
            }
        }
    }

    private void measureIdle(Findings findings, StatementLog log, Duration time) throws Exception {
        List<Integer> counts = List.of(16, 256);
        for (int count : counts) {
            String database = create("idle_" + count);
            execute("ALTER DATABASE " + database + " SET log_statement = 'all'");
            start(
                    database,
                    IDLE_INSTANCES,
                    count,
                    Schedule.fixedRate(Duration.ofDays(1)),
                    (partition, pieces, slot) -> {});
        }
        Thread.sleep(time.toMillis() / 2);
        List<Long> before = List.of(log.of("idle_16"), log.of("idle_256"));
        Thread.sleep(time.toMillis());
        for (int i = 0; i < counts.size(); i++) {
            double statements = (double) (log.of("idle_" + counts.get(i)) - before.get(i));
            findings.add(counts.get(i) + " partitions", "idle statements", statements / time.toSeconds());
        }
    }

    private void start(String database, int instances, int partitions, Schedule schedule, JdbcJob.PartitionWork work) {
        for (int i = 0; i < instances; i++) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(postgres.getJdbcUrl("postgres", database));
            pool.setMinimumIdle(1);
            pool.setKeepaliveTime(0);
            JdbcJob.limitTransactions(pool, TRANSACTIONS_OF_INSTANCE);
            LeaseStore store = JdbcStore.on(pool);
            ElectionRuntime runtime = ElectionRuntime.create();
            List.of(pool, store, runtime).forEach(started::push);
            Election election = Election.on(store)
                    .runtime(runtime)
                    .name("shop")
                    .candidate("instance-" + i)
                    .join();
            JdbcJob.startPartitioned(election, "bill", schedule, partitions, pool, work);
        }
    }

    private String create(String database) throws SQLException {
        execute("CREATE DATABASE " + database);
        return database;
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = postgres.getPostgresDatabase().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void close() {
        for (AutoCloseable each : started) {
            try {
                each.close();
            } catch (Exception failure) {
                throw new IllegalStateException("an instance has not stopped", failure);
            }
        }
    }
}
