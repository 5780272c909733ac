package io.mandate.verify.bank;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.fixtures.MySqlProcess;
import io.mandate.fixtures.PostgresReplicas;
import io.mandate.verify.bank.plan.Server;
import io.mandate.verify.bank.plan.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;

/** The database servers. MySQL and MariaDB start when they are first needed, and end with this JVM. */
final class Servers {
    private final PostgresReplicas postgres = new PostgresReplicas();
    private final Map<Server, String> urls = new EnumMap<>(Server.class);

    Servers() throws IOException, SQLException, InterruptedException {}

    PostgresReplicas postgres() {
        return postgres;
    }

    /** The URL of the primary of PostgreSQL. */
    String postgresUrl() {
        return "jdbc:postgresql://127.0.0.1:" + postgres.ports().get(0) + "/postgres?user=postgres";
    }

    /** The URL of the administrator's database, past any proxy. */
    String url(Server server) throws IOException, InterruptedException {
        String url = urls.get(server);
        if (url == null) {
            url = switch (server) {
                case MYSQL -> MySqlProcess.startMySql();
                case MARIADB -> MySqlProcess.startMariaDb();
                case POSTGRESQL, PGBOUNCER, PGPOOL -> postgresUrl();
            };
            urls.put(server, url);
        }
        return url;
    }

    /** Waits until the standby has everything that the primary has committed. */
    void awaitStandby() throws SQLException {
        try (Connection primary = postgres.primary().getConnection()) {
            // A commit that is not synchronous may not have been written yet.
            Sql.run(primary, "CHECKPOINT");
            String written =
                    Sql.run(primary, "SELECT pg_current_wal_lsn()").get(0).get(0);
            String caughtUp = "SELECT count(*) FROM pg_stat_replication WHERE replay_lsn >= ?::pg_lsn";
            eventually("the standby has caught up", () -> Sql.number(primary, caughtUp, written) == 1);
        }
    }

    void end() throws IOException, InterruptedException {
        postgres.end();
    }
}
