package io.mandate.bench.jobs;

import com.zaxxer.hikari.HikariDataSource;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * A JVM with one or more instances of an application, each with its own pool and threads. It answers each command on
 * its input with {@code answer} and the number of its runs so far.
 */
final class Instances {
    enum Command {
        /** Starts jobs that are not due. */
        IDLE,
        /** Starts jobs that do nothing. */
        BUSY,
        /** Starts tuned jobs that do nothing ten times a second, so that the JVM compiles the library. */
        WARM,
        /** As {@link #IDLE}, tuned, and the job in the middle writes a row. */
        WRITE,
        /** As {@link #WRITE}, and that job prints {@code inside} and never commits. */
        HANG,
        /** Makes later {@link #WRITE} and {@link #HANG} commands use the library's default settings. */
        UNTUNE,
        STOP,
        COUNT
    }

    private final JobLibrary library;
    private final int jobs;
    private final List<HikariDataSource> pools = new ArrayList<>();
    private final List<AutoCloseable> started = new ArrayList<>();
    private final AtomicLong runs = new AtomicLong();
    private boolean tunesWriters = true;

    private Instances(JobLibrary library, int jobs) {
        this.library = library;
        this.jobs = jobs;
    }

    /** The arguments are the library, the URL of the database, the number of jobs, and that of the instances. */
    public static void main(String[] arguments) throws Exception {
        // The threads of the libraries would keep the JVM alive.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Instances instances = new Instances(JobLibrary.valueOf(arguments[0]), Integer.parseInt(arguments[2]));
        for (int left = Integer.parseInt(arguments[3]); left > 0; left--) {
            instances.connect(arguments[1]);
        }
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            instances.obey(Command.valueOf(line));
            System.out.println("answer " + instances.runs);
        }
        Runtime.getRuntime().halt(0);
    }

    /** The period of busy jobs, which is longer for many jobs so that the machine keeps up. */
    static Duration periodOf(int jobs) {
        return Duration.ofSeconds(jobs > 30 ? 10 : 1);
    }

    private void connect(String url) throws SQLException {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(1);
        pool.setKeepaliveTime(0);
        pool.getConnection().close();
        pools.add(pool);
    }

    private void obey(Command command) throws Exception {
        if (command == Command.STOP) {
            while (!started.isEmpty()) {
                started.remove(started.size() - 1).close();
            }
        } else if (command == Command.UNTUNE) {
            tunesWriters = false;
        } else if (command == Command.WARM) {
            List<Plan.Job> all = IntStream.range(0, jobs)
                    .mapToObj(job -> new Plan.Job("warm" + job, Duration.ofMillis(100), runs::incrementAndGet, null))
                    .toList();
            pools.forEach(pool -> started.add(library.start(pool, new Plan("warm", all, true))));
        } else if (command != Command.COUNT) {
            boolean writes = command == Command.WRITE || command == Command.HANG;
            String name = command == Command.BUSY ? "busy" : "idle";
            List<Plan.Job> all = IntStream.range(0, jobs)
                    .mapToObj(job -> writes && job == jobs / 2 ? writing(command) : empty(name + job, command))
                    .toList();
            pools.forEach(pool -> started.add(library.start(pool, new Plan(name, all, writes && tunesWriters))));
        }
    }

    private Plan.Job empty(String name, Command command) {
        return new Plan.Job(name, command == Command.BUSY ? periodOf(jobs) : Plan.RARELY, runs::incrementAndGet, null);
    }

    private Plan.Job writing(Command command) {
        return new Plan.Job("write", Plan.TUNED, runs::incrementAndGet, connection -> {
            insert(connection);
            if (command == Command.HANG) {
                System.out.println("inside");
                new CountDownLatch(1).await();
            }
        });
    }

    private static void insert(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO written DEFAULT VALUES");
        }
    }
}
