package io.mandate.bench.guards;

import io.mandate.bench.page.Findings;
import io.mandate.demo.CandidateProcess;
import io.mandate.fixtures.DurablePostgres;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.verify.process.Pause;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What a short TTL costs: statements while idle, and terms on a busy machine. All elections run at once, so they meet
 * the same load. Each has a server of its own, which counts its statements.
 */
public final class ShortTtlCost {
    private static final int CANDIDATES = 3;

    private record Side(String database, long ttlMillis, String url, List<CandidateProcess> candidates) {
        Side(String database, long ttlMillis, String url) {
            this(database, ttlMillis, url, new ArrayList<>());
        }

        String subject() {
            return database + ", " + ttlMillis;
        }

        int termsEnded() {
            return candidates.stream()
                    .mapToInt(candidate -> candidate.output("ended").size())
                    .sum();
        }

        /** Each statement of the store is a transaction. */
        long statements() throws SQLException {
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery(
                            database.equals("MySQL")
                                    ? "SHOW GLOBAL STATUS LIKE 'Questions'"
                                    : "SELECT 'commits', sum(xact_commit) FROM pg_stat_database")) {
                row.next();
                return row.getLong(2);
            }
        }
    }

    private final Findings findings;
    private final List<Side> sides;

    private ShortTtlCost(Findings findings, List<Side> sides) {
        this.findings = findings;
        this.sides = sides;
    }

    /** Each load lasts for the given time, and statements are counted for half as long. */
    public static void measure(Findings findings, Duration loaded, Path directory) throws Exception {
        try (DurablePostgres first = new DurablePostgres(directory);
                DurablePostgres second = new DurablePostgres(directory)) {
            List<Side> sides = List.of(
                    new Side("PostgreSQL", 500, first.address()),
                    new Side("PostgreSQL", 1_000, second.address()),
                    new Side("MySQL", 500, MySqlProcess.startMySql()),
                    new Side("MySQL", 1_000, MySqlProcess.startMySql()));
            ShortTtlCost cost = new ShortTtlCost(findings, sides);
            try {
                cost.start();
                Pause.of(loaded.dividedBy(4));
                cost.countStatements(loaded.dividedBy(2));
                cost.countLostTerms("busy", 1, loaded);
                cost.countLostTerms("overloaded", 3, loaded);
            } finally {
                sides.forEach(side -> side.candidates.forEach(CandidateProcess::close));
            }
        }
    }

    private void start() throws InterruptedException {
        for (Side side : sides) {
            for (int i = 0; i < CANDIDATES; i++) {
                CandidateProcess candidate =
                        Jvm.start(Jvm.CLASS_PATH, BusyCandidate.class, side.url, Long.toString(side.ttlMillis));
                side.candidates.add(candidate);
                candidate.await(0, line -> line.startsWith("joined "));
            }
        }
    }

    private void countStatements(Duration time) throws SQLException {
        long[] before = new long[sides.size()];
        for (int i = 0; i < before.length; i++) {
            before[i] = sides.get(i).statements();
        }
        countLostTerms("idle", 0, time);
        for (int i = 0; i < before.length; i++) {
            findings.add(
                    sides.get(i).subject(),
                    "statements",
                    (sides.get(i).statements() - before[i]) * 1e3 / time.toMillis());
        }
    }

    private void countLostTerms(String load, int moreThreads, Duration time) {
        sides.forEach(side -> findings.count(side.subject(), load, -side.termsEnded()));
        for (int i = 0; i < moreThreads; i++) {
            sides.forEach(side -> side.candidates.forEach(candidate -> candidate.send("thread")));
        }
        Pause.of(time);
        sides.forEach(side -> findings.count(side.subject(), load, side.termsEnded()));
    }
}
