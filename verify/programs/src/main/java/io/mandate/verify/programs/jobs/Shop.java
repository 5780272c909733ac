package io.mandate.verify.programs.jobs;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.MissedRuns;
import io.mandate.election.RunWork;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.store.LeaseStore;
import io.mandate.verify.programs.Programs;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.springframework.jdbc.core.JdbcTemplate;

/** The database of a program, as its user and its operator see it. Jobs leave their effects in the table "booking". */
final class Shop {
    static final String BOOK = "INSERT INTO booking VALUES (?, ?)";

    /** With an initial delay of zero, a job has one slot, which is due at once. */
    static final String ONCE = "P1D";

    static final String AT_ONCE = "PT0S";

    /** After so long, a program reports that its jobs hang. */
    private static final Duration TIMEOUT = Duration.ofSeconds(100);

    final String url;
    final LeaseStore store;

    /** Another client of the database, which no job watches. */
    final JdbcTemplate outside;

    private final Jobs jobs;

    Shop(String url) {
        // The jobs would keep the JVM alive after a failure of main.
        Thread.currentThread().setUncaughtExceptionHandler((main, failure) -> {
            System.out.println("main has failed: " + failure);
            end();
        });
        this.url = url;
        this.store = Programs.open(url);
        this.jobs = Jobs.of(store, "shop");
        this.outside = new JdbcTemplate(pool(2));
        outside.execute("CREATE TABLE IF NOT EXISTS booking (job text, item text)");
    }

    /** Returns a pool that has not started, so its settings can still be changed. */
    HikariDataSource pool(int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        pool.setMinimumIdle(0);
        return pool;
    }

    Election join() {
        return Programs.shop(store).join();
    }

    /** Starts a job with one slot, which is due at once. */
    static void once(Election election, String job, RunWork work) {
        oneSlot(election, job).startRuns(work);
    }

    static ScheduleBuilder oneSlot(Election election, String job) {
        return election.schedule(Schedule.fixedDelay(Duration.parse(ONCE)))
                .initialDelay(Duration.ZERO)
                .name(job)
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY);
    }

    static void book(Connection connection, String job, Object item) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(BOOK)) {
            insert.setString(1, job);
            insert.setString(2, item.toString());
            insert.executeUpdate();
        }
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    List<String> booked(String job) {
        return outside.queryForList("SELECT item FROM booking WHERE job = ? ORDER BY item", String.class, job);
    }

    boolean is(String job, Predicate<JobStatus> condition) {
        return jobs.list().join().stream().anyMatch(status -> status.name().equals(job) && condition.test(status));
    }

    /** Waits until a job has succeeded or has failed more often than planned, and says how it has fared. */
    String fate(String job, int plannedFailures) throws Exception {
        if (!comes(() -> is(job, status -> status.lastSuccess().isPresent() || status.failures() > plannedFailures))) {
            return "hangs";
        }
        return is(job, status -> status.lastSuccess().isPresent()) ? "succeeds" : "fails";
    }

    /** Prints the fate and the rows of jobs that are not planned to fail. */
    void report(String... names) throws Exception {
        for (String job : names) {
            System.out.println(job + " " + fate(job, 0) + " and has booked " + booked(job));
        }
    }

    /** Waits for a condition, and returns false if the jobs seem to hang. */
    static boolean comes(Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        Programs.await(() -> condition.call() || System.nanoTime() - start > TIMEOUT.toNanos());
        return condition.call();
    }

    /** Ends the program without a shutdown, which would wait for a job that hangs. */
    static void end() {
        Runtime.getRuntime().halt(0);
    }
}
