package io.mandate.bench.guards;

import io.mandate.bench.page.Findings;
import io.mandate.demo.CandidateProcess;
import io.mandate.fixtures.DurablePostgres;
import io.mandate.fixtures.ServedStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** The time of a guarded write in a young JVM and in a warm one. */
public final class WriteCost {
    private static final List<String> KINDS = List.of("update", "once", "enter");
    private static final int BLOCK = 100;

    /** Two JVMs with the same code can differ by a tenth for their whole lives, so the samples come from several. */
    private static final int ROUNDS_PER_JVM = 6;

    private static final int WARM_UP_FACTOR = 8;

    private final Findings findings;
    private final int rounds;
    private final String store;

    private WriteCost(Findings findings, int rounds, String store) {
        this.findings = findings;
        this.rounds = rounds;
        this.store = store;
    }

    /** Each round gives one warm sample of each kind of write, and each JVM one young sample. */
    public static void measure(Findings findings, int rounds, Path directory) throws Exception {
        try (DurablePostgres durable = new DurablePostgres(directory)) {
            WriteCost cost = new WriteCost(findings, rounds, durable.address());
            cost.measure("PostgreSQL", durable.address());
            try (ServedStore fast = ServedStore.postgres()) {
                cost.measure("PostgreSQL without fsync", fast.address());
            }
            try (MariaDb mariaDb = MariaDb.start(directory)) {
                cost.measure("MariaDB", mariaDb.url());
            }
        }
    }

    private void measure(String server, String url) throws Exception {
        for (int done = 0; done < rounds; done += ROUNDS_PER_JVM) {
            try (CandidateProcess writer = writer(url, "writes" + done)) {
                int samples = Math.min(ROUNDS_PER_JVM, rounds - done);
                int first = -WARM_UP_FACTOR * samples;
                for (int round = first; round < samples; round++) {
                    for (String kind : KINDS) {
                        double millis = millisOfOne(writer, kind);
                        if (round == first || round >= 0) {
                            findings.add(server + ", " + kind, round == first ? "young" : "warm", millis);
                        }
                    }
                }
            }
        }
    }

    private CandidateProcess writer(String url, String database) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + database);
        }
        return Jvm.start(Jvm.CLASS_PATH, TimedWriter.class, store, url.replaceFirst("/\\w*\\?", "/" + database + "?"));
    }

    private static double millisOfOne(CandidateProcess writer, String kind) throws InterruptedException {
        int before = writer.linesSoFar();
        writer.send(kind + " " + BLOCK);
        String took = writer.await(before, line -> line.startsWith("took "));
        return Long.parseLong(took.substring("took ".length())) / 1e6 / BLOCK;
    }
}
