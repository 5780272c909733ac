package io.mandate.bench.billing;

import io.mandate.bench.page.Findings;
import io.mandate.demo.CandidateProcess;
import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Kills or freezes the instance that bills, and counts the invoices after that instance has come back. */
public final class BillingFaults {
    private static final String KILL = "kill";
    private static final String FREEZE = "freeze";

    /** JobRunr takes over after about 75 s, and a run lasts 12 s. */
    private static final Duration ABSENCE = Duration.ofMinutes(2);

    private static final Duration AFTER_RETURN = Duration.ofSeconds(30);

    private final Biller library;
    private final String fault;
    private final String url;
    private final List<CandidateProcess> jvms = new ArrayList<>();
    private Instant struck = Instant.MAX;
    private Instant returned = Instant.MAX;

    private BillingFaults(EmbeddedPostgres postgres, Biller library, String fault) throws SQLException {
        this.library = library;
        this.fault = fault;
        String database = "d" + UUID.randomUUID().toString().substring(0, 8);
        this.url = postgres.getJdbcUrl("postgres", database);
        execute(postgres.getJdbcUrl("postgres", "postgres"), "CREATE DATABASE " + database);
        execute(url, Invoices.TABLE);
    }

    /** In each round, all libraries and faults wait side by side. */
    public static void measure(Findings findings, int rounds) throws Exception {
        try (EmbeddedPostgres postgres = Postgres.start(builder -> builder.setServerConfig("fsync", "on")
                .setServerConfig("synchronous_commit", "on")
                .setServerConfig("max_connections", "300"))) {
            for (int round = 0; round < rounds; round++) {
                List<BillingFaults> trials = new ArrayList<>();
                for (Biller library : Biller.values()) {
                    trials.add(new BillingFaults(postgres, library, KILL));
                    trials.add(new BillingFaults(postgres, library, FREEZE));
                }
                try {
                    run(trials, findings);
                } finally {
                    trials.forEach(trial -> trial.jvms.forEach(CandidateProcess::close));
                }
            }
        }
    }

    private static void run(List<BillingFaults> trials, Findings findings) throws Exception {
        for (BillingFaults trial : trials) {
            trial.strike();
        }
        Thread.sleep(ABSENCE.toMillis());
        for (BillingFaults trial : trials) {
            trial.comeBack();
        }
        Thread.sleep(AFTER_RETURN.toMillis());
        for (BillingFaults trial : trials) {
            trial.count(findings);
        }
    }

    /** The second instance starts when the first has the run, and must be ready before the fault. */
    private void strike() throws Exception {
        CandidateProcess first = start("first", "begins");
        first.await(0, Invoices.BEGUN::equals);
        start("second").await(0, Biller.READY::equals);
        first.send("go on");
        first.await(0, Invoices.INSIDE::equals);
        first.signal(fault.equals(KILL) ? "KILL" : "STOP");
        // Read afterwards, so that no invoice of this instance can pass for a take-over.
        struck = Instant.now();
    }

    private void comeBack() throws Exception {
        returned = Instant.now();
        if (fault.equals(KILL)) {
            start("first").await(0, Biller.READY::equals);
        } else {
            jvms.get(0).signal("CONT");
        }
    }

    private void count(Findings findings) throws SQLException {
        String subject = library.title + ", " + fault;
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement query = connection.prepareStatement("SELECT count(*), count(DISTINCT customer),"
                        + " min(written) FILTER (WHERE written > ?) FROM invoice")) {
            query.setTimestamp(1, Timestamp.from(struck));
            try (ResultSet row = query.executeQuery()) {
                row.next();
                findings.add(subject, "doubled", row.getInt(1) - row.getInt(2));
                findings.add(subject, "missing", Invoices.CUSTOMERS - row.getInt(2));
                Optional.ofNullable(row.getTimestamp(3))
                        .map(Timestamp::toInstant)
                        .filter(returned::isAfter)
                        .ifPresent(next -> findings.add(
                                subject,
                                "take-over",
                                Duration.between(struck, next).toMillis() / 1e3));
            }
        }
    }

    private CandidateProcess start(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dlogback.configurationFile=bench-logback.xml",
                "-cp",
                System.getProperty("java.class.path"),
                Biller.class.getName(),
                library.name(),
                url));
        command.addAll(List.of(arguments));
        CandidateProcess jvm = CandidateProcess.start(library.title, command);
        jvms.add(jvm);
        return jvm;
    }

    private static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
