package io.mandate.bench.guards;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.bench.page.Findings;
import io.mandate.demo.CandidateProcess;
import io.mandate.fixtures.DurablePostgres;
import io.mandate.fixtures.ServedStore;
import io.mandate.verify.process.ReleasedBuild;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The time of a guarded write with this build and with the latest release. Each has a JVM and a database of its own on
 * one server, and they write blocks in the order A B B A, so that both meet the same noise.
 */
public final class WriteCost {
    private static final List<String> KINDS = List.of("update", "once", "enter");
    private static final int BLOCK = 100;

    /** Two JVMs with the same code can differ by a tenth for their whole lives, so the samples come from several. */
    private static final int ROUNDS_PER_PAIR = 12;

    private record Side(String name, CandidateProcess writer) {}

    private final Findings findings;
    private final int rounds;
    private final ReleasedBuild release;
    private final String store;

    private WriteCost(Findings findings, int rounds, ReleasedBuild release, String store) {
        this.findings = findings;
        this.rounds = rounds;
        this.release = release;
        this.store = store;
    }

    /** Each round gives one sample of each kind of write on each side, after three times as many of warm-up. */
    public static void measure(Findings findings, int rounds, Path directory) throws Exception {
        List<ReleasedBuild> releases = ReleasedBuild.all();
        ReleasedBuild latest = releases.get(releases.size() - 1);
        findings.fact("release", latest.name());
        try (DurablePostgres durable = new DurablePostgres(directory)) {
            WriteCost cost = new WriteCost(findings, rounds, latest, durable.address());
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
        for (int pair = 0; pair * ROUNDS_PER_PAIR < rounds; pair++) {
            measure(server, url, pair);
        }
    }

    private void measure(String server, String url, int pair) throws Exception {
        try (CandidateProcess released = writer(releasedClassPath(), url, "released" + pair);
                CandidateProcess present = writer(Jvm.CLASS_PATH, url, "present" + pair)) {
            String classes = released.await(0, line -> line.startsWith("classes "));
            if (classes.equals(present.await(0, line -> line.startsWith("classes ")))) {
                throw new IllegalStateException("both sides have the same " + classes);
            }
            List<Side> sides = new ArrayList<>(List.of(new Side("released", released), new Side("present", present)));
            int samples = Math.min(ROUNDS_PER_PAIR, rounds - pair * ROUNDS_PER_PAIR);
            for (int round = -3 * samples; round < samples; round++) {
                for (String kind : KINDS) {
                    for (Side side : sides) {
                        double millis = millisOfOne(side.writer, kind);
                        if (round >= 0) {
                            findings.add(server + ", " + kind, side.name, millis);
                        }
                    }
                }
                Collections.reverse(sides);
            }
        }
    }

    private CandidateProcess writer(String classPath, String url, String database) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + database);
        }
        return Jvm.start(classPath, TimedWriter.class, store, url.replaceFirst("/\\w*\\?", "/" + database + "?"));
    }

    /** The drivers and the pool are those of this build. */
    private String releasedClassPath() throws URISyntaxException, SQLException {
        List<String> entries = new ArrayList<>();
        for (Class<?> shared : List.of(
                TimedWriter.class,
                HikariDataSource.class,
                DriverManager.getDriver("jdbc:postgresql:any").getClass(),
                org.mariadb.jdbc.Driver.class)) {
            entries.add(Path.of(shared.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString());
        }
        entries.add(release.jars().resolve("*").toString());
        return String.join(File.pathSeparator, entries);
    }

    private static double millisOfOne(CandidateProcess writer, String kind) throws InterruptedException {
        int before = writer.linesSoFar();
        writer.send(kind + " " + BLOCK);
        String took = writer.await(before, line -> line.startsWith("took "));
        return Long.parseLong(took.substring("took ".length())) / 1e6 / BLOCK;
    }
}
