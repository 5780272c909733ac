package io.mandate.bench.footprint;

import io.mandate.bench.page.Findings;
import io.mandate.demo.CandidateProcess;
import io.mandate.election.Election;
import io.mandate.postgres.Postgres;
import io.mandate.spring.boot.WithLock;
import io.mandate.store.jdbc.JdbcStore;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Counts the connections, threads and statements of three instances, with ShedLock and with Mandate. Both sides run at
 * once, each in a database of its own. Statements are counted in the server's log.
 */
public final class Footprint {
    static final String SHEDLOCK = "shedlock";

    private static final int INSTANCES = 3;
    private static final int SAMPLES = 12;
    private static final int CALLS_IN_A_ROW = 200;
    private static final int SINGLE_CALLS = 8;
    /** What every side has of the benchmark's class path. */
    private static final Pattern SHARED = Pattern.compile("(spring-|HikariCP|postgresql-|slf4j-api|logback-|jspecify"
            + "|commons-logging|micrometer-(observation|commons)|jakarta.annotation).*\\.jar");

    /** The first of the instances leads the job's election. */
    private record Side(String name, String classPath, List<CandidateProcess> instances) {}

    private final Findings findings;
    private final Path log;
    private final Statement server;
    private final List<Side> sides;

    private Footprint(Findings findings, Path log, Statement server, List<Side> sides) {
        this.findings = findings;
        this.log = log;
        this.server = server;
        this.sides = sides;
    }

    /** The instances settle for two thirds of the time for which they are then observed. */
    public static void measure(Findings findings, Duration observed, Path directory) throws Exception {
        List<Side> sides = List.of(
                side(SHEDLOCK, jars(Pattern.compile("shedlock-.*\\.jar"))),
                side(
                        "mandate",
                        Stream.of(Election.class, JdbcStore.class, WithLock.class)
                                .map(Footprint::place)));
        Path log = directory.resolve("postgres.log");
        try (EmbeddedPostgres postgres = Postgres.start(builder -> builder.setServerConfig("log_statement", "all")
                        .setServerConfig("log_line_prefix", "%d:")
                        .setServerConfig("max_connections", "600")
                        .setOutputRedirector(ProcessBuilder.Redirect.appendTo(log.toFile())));
                Connection connection = postgres.getPostgresDatabase().getConnection();
                Statement server = connection.createStatement()) {
            Footprint footprint = new Footprint(findings, log, server, sides);
            try {
                footprint.start(postgres);
                Thread.sleep(observed.toMillis() * 2 / 3);
                footprint.count(observed);
            } finally {
                sides.forEach(side -> side.instances.forEach(CandidateProcess::close));
            }
            footprint.timeHandOvers(postgres);
        }
    }

    private static Side side(String name, Stream<String> own) {
        List<String> entries = new ArrayList<>(List.of(place(Instance.class)));
        Stream.concat(own, jars(SHARED)).forEach(entries::add);
        return new Side(name, String.join(File.pathSeparator, entries), new ArrayList<>());
    }

    private static Stream<String> jars(Pattern names) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> names.matcher(new File(entry).getName()).matches());
    }

    private static String place(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (URISyntaxException notAFile) {
            throw new IllegalStateException(notAFile);
        }
    }

    private void start(EmbeddedPostgres postgres) throws SQLException, InterruptedException {
        for (Side side : sides) {
            server.execute("CREATE DATABASE " + side.name);
        }
        try (Connection connection = postgres.getDatabase("postgres", SHEDLOCK).getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP NOT NULL,"
                    + " locked_at TIMESTAMP NOT NULL, locked_by VARCHAR(255) NOT NULL)");
        }
        for (int i = 0; i < INSTANCES; i++) {
            for (Side side : sides) {
                String url = postgres.getJdbcUrl("postgres", side.name) + "&ApplicationName=" + side.name + i;
                side.instances.add(start(side.name + i, side, Instance.class, side.name, url));
            }
            for (Side side : sides) {
                ask(side.instances.get(i), "pool");
            }
        }
    }

    private static CandidateProcess start(String name, Side side, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dlogback.configurationFile=bench-logback.xml",
                "-Dorg.springframework.boot.logging.LoggingSystem=none",
                "-cp",
                side.classPath,
                main.getName()));
        command.addAll(List.of(arguments));
        return CandidateProcess.start(name, command);
    }

    /** ShedLock, the first side, has no queue. */
    private void timeHandOvers(EmbeddedPostgres postgres) throws InterruptedException {
        for (Side side : sides.subList(1, sides.size())) {
            try (CandidateProcess queues =
                    start(side.name, side, HandOvers.class, postgres.getJdbcUrl("postgres", side.name))) {
                queues.await(0, "done"::equals);
                for (String kind : HandOvers.KINDS) {
                    queues.output(kind).forEach(millis -> findings.add(side.name, kind, Double.parseDouble(millis)));
                }
            }
        }
    }

    private void count(Duration observed) throws Exception {
        long[] before = statements();
        Map<CandidateProcess, Integer> cpuMillis = new HashMap<>();
        for (Side side : sides) {
            for (CandidateProcess instance : side.instances) {
                cpuMillis.put(instance, ask(instance, "cpu"));
            }
        }
        long beganNanos = System.nanoTime();
        for (int sample = 0; sample < SAMPLES; sample++) {
            Thread.sleep(observed.toMillis() / SAMPLES);
            for (Side side : sides) {
                for (CandidateProcess instance : side.instances) {
                    findings.add(side.name, "connections", sessions(instance) - ask(instance, "pool"));
                }
            }
        }
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        double[] idle = rates(before, seconds);
        for (Side side : sides) {
            for (CandidateProcess instance : side.instances) {
                findings.add(
                        side.name,
                        "cpu " + side.instances.indexOf(instance),
                        (ask(instance, "cpu") - cpuMillis.getOrDefault(instance, 0)) / seconds);
                findings.add(side.name, "threads", ask(instance, "threads"));
                findings.add(side.name, "timers", ask(instance, "timers"));
            }
        }
        for (int i = 0; i < sides.size(); i++) {
            countCallsInARow(i, idle[i]);
        }
        countSingleCalls(0, "calls of the leader", observed.dividedBy(30), idle);
        countSingleCalls(INSTANCES - 1, "calls of a follower", observed.dividedBy(30), idle);
    }

    private double[] rates(long[] before, double seconds) throws IOException {
        long[] after = statements();
        double[] rates = new double[sides.size()];
        for (int i = 0; i < rates.length; i++) {
            rates[i] = (after[i] - before[i]) / seconds;
            findings.add(sides.get(i).name, "statements", rates[i]);
        }
        return rates;
    }

    private void countCallsInARow(int index, double idle) throws IOException, InterruptedException {
        Side side = sides.get(index);
        ask(side.instances.get(0), "3");
        long before = statements()[index];
        long beganNanos = System.nanoTime();
        ask(side.instances.get(0), Integer.toString(CALLS_IN_A_ROW));
        double anyway = idle * (System.nanoTime() - beganNanos) / 1e9;
        findings.add(side.name, "calls in a row", (statements()[index] - before - anyway) / CALLS_IN_A_ROW);
    }

    private void countSingleCalls(int caller, String quantity, Duration pause, double[] idle)
            throws IOException, InterruptedException {
        for (Side side : sides) {
            ask(side.instances.get(caller), "3");
        }
        Thread.sleep(pause.toMillis());
        long[] before = statements();
        long beganNanos = System.nanoTime();
        for (int call = 0; call < SINGLE_CALLS; call++) {
            for (Side side : sides) {
                ask(side.instances.get(caller), "1");
            }
            Thread.sleep(pause.toMillis());
        }
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        long[] after = statements();
        for (int i = 0; i < sides.size(); i++) {
            findings.add(sides.get(i).name, quantity, (after[i] - before[i] - idle[i] * seconds) / SINGLE_CALLS);
        }
    }

    /** Returns how many each side has sent so far. */
    private long[] statements() throws IOException {
        List<String> lines = Files.readAllLines(log);
        return sides.stream()
                .map(side -> Pattern.compile("^" + side.name + ":LOG: +(statement:|execute )"))
                .mapToLong(begin -> lines.stream().filter(begin.asPredicate()).count())
                .toArray();
    }

    private int sessions(CandidateProcess instance) throws SQLException {
        try (ResultSet row = server.executeQuery(
                "SELECT count(*) FROM pg_stat_activity WHERE application_name = '" + instance.name() + "'")) {
            row.next();
            return row.getInt(1);
        }
    }

    private static int ask(CandidateProcess instance, String question) throws InterruptedException {
        int before = instance.linesSoFar();
        instance.send(question);
        return Integer.parseInt(
                instance.await(before, line -> line.startsWith("answer ")).substring("answer ".length()));
    }
}
