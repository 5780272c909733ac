package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.Properties;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The pool gets a new user and the old one is dropped, whose sessions stay open. */
@Tag("servers")
@Timeout(120)
class RotatedUserTest {
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(30));
    private static final long TTL_MILLIS = 600_000;

    private static void rotate(
            String administrator, String url, String user, Function<HikariDataSource, LeaseStore> open)
            throws Exception {
        try (HikariDataSource pool = Server.pool(url)) {
            pool.setUsername(user + "_1");
            try (LeaseStore store = open.apply(pool)) {
                long lease = Answers.get(store.grant(TTL_MILLIS)).leaseId();

                pool.getHikariConfigMXBean().setUsername(user + "_2");
                Server.execute(administrator, "DROP USER " + user + "_1");

                eventually(
                        "a renewal",
                        () -> store.renew(lease)
                                .handle((ttl, refused) -> refused == null && ttl.isPresent())
                                .toCompletableFuture()
                                .join());
            }
        }
    }

    /** Returns the URL without a user. */
    private static String onPostgres(String name) throws Exception {
        String administrator = Server.POSTGRESQL.url();
        Server.execute(
                administrator,
                ("CREATE ROLE $; CREATE SCHEMA $; " + Dialect.POSTGRESQL.tableDefinition("$.mandate")
                                + "; GRANT ALL ON SCHEMA $ TO $; GRANT ALL ON $.mandate TO $;"
                                + " CREATE USER $_1 IN ROLE $; CREATE USER $_2 IN ROLE $")
                        .replace("$", name));
        return administrator.replace("user=postgres", "currentSchema=" + name);
    }

    @Test
    void besideAPoolOnPostgres() throws Exception {
        rotate(
                Server.POSTGRESQL.url(),
                onPostgres("rotated"),
                "rotated",
                pool -> JdbcStore.listeningIfPossible(pool, OPTIONS));
    }

    @Test
    void atAUrlWithTheLoginOfThePool() throws Exception {
        String url = onPostgres("followed");
        Properties login = new Properties();
        login.setProperty("user", "followed_1");
        JdbcOptions named = OPTIONS.table("followed.mandate");

        rotate(Server.POSTGRESQL.url(), url, "followed", pool -> JdbcStore.openInPlaceOf(pool, url, login, named));
    }

    @Test
    void besideAPoolOnMariaDb() throws Exception {
        String administrator = Server.MARIADB.url();
        Server.execute(
                administrator,
                Dialect.MYSQL.tableDefinition("rotated"),
                "CREATE USER rotated_1, rotated_2",
                "GRANT ALL ON rotated TO rotated_1, rotated_2");

        rotate(
                administrator,
                administrator.replaceFirst("user=\\w+", ""),
                "rotated",
                pool -> JdbcStore.on(pool, OPTIONS.table("rotated")));
    }
}
