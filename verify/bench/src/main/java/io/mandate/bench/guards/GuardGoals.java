package io.mandate.bench.guards;

import io.mandate.bench.page.Findings;
import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.fixtures.ServedStore;
import io.mandate.verify.report.Table;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** {@code verify/bench/guard}: prints the ratios for which the database guard has goals. */
public final class GuardGoals {
    private GuardGoals() {}

    /** The arguments are a directory for the servers' data, and optionally {@code --short}. */
    public static void main(String[] arguments) throws Exception {
        boolean smoke = List.of(arguments).contains("--short");
        writeCost(smoke ? 2 : 60, Path.of(arguments[0]));
        try (ServedStore postgres = ServedStore.postgres();
                LeaseStore store = Stores.open(postgres.address());
                DistributedLock lock = Election.on(store)
                        .name("bench/key")
                        .ttl(Duration.ofMinutes(1))
                        .lock()) {
            growth("PostgreSQL", postgres.address(), lock, smoke);
            growth("MariaDB", withoutFsync(MySqlProcess.startMariaDb()), lock, smoke);
        }
    }

    private static void writeCost(int rounds, Path directory) throws Exception {
        Findings findings = new Findings();
        WriteCost.measure(findings, rounds, directory);
        String release = findings.fact("release").orElseThrow();
        Table table = new Table("database", "update", "once", "once/update", "update on " + release, "this/" + release);
        for (String server : List.of("PostgreSQL", "PostgreSQL without fsync", "MariaDB")) {
            double update = findings.series(server + ", update", "present").median();
            double once = findings.series(server + ", once", "present").median();
            double released = findings.series(server + ", update", "released").median();
            table.row(
                    server,
                    Figures.millis(update),
                    Figures.millis(once),
                    Figures.ratio(once, update),
                    Figures.millis(released),
                    Figures.ratio(update, released));
        }
        print("Goals: once/update at most 1.7, and this/" + release + " at most 1.1", table);
    }

    private static void growth(String server, String url, DistributedLock lock, boolean smoke)
            throws SQLException, InterruptedException {
        print(server + " without fsync. Goal: 10x/1x near 1", new GrowthCost(url, lock).measure(smoke ? 2 : 20));
        print(server + " without fsync. Goal: 10x/1x near 10", BatchCost.measure(url, lock, smoke ? 1 : 5));
    }

    /** An fsync would hide most of what grows. */
    private static String withoutFsync(String mariaDbUrl) throws SQLException {
        try (Connection connection = DriverManager.getConnection(mariaDbUrl);
                Statement statement = connection.createStatement()) {
            statement.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 0");
        }
        return mariaDbUrl;
    }

    private static void print(String title, Table table) {
        System.out.println(title + "\n" + table.text());
    }
}
