package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A store that changes from the application's pool to its URL. Each test has a name of its own for the table. */
@Tag("servers")
class TableOfPoolTest {
    private static JdbcOptions options(String table) {
        return JdbcOptions.DEFAULT.table(table).timeout(Duration.ofSeconds(30));
    }

    private static void write(LeaseStore opened, String value) throws Exception {
        try (LeaseStore store = opened) {
            Answers.get(store.compareAndSet("e/k", 0, value, 0));
        }
    }

    private static String readAt(String url, DataSource pool, String table) throws Exception {
        try (LeaseStore store = JdbcStore.openInPlaceOf(pool, url, new Properties(), options(table))) {
            return Answers.get(store.read("e/k")).map(Entry::value).orElse("nothing");
        }
    }

    @Test
    void thePoolsTableIsKeptHoweverThePoolChoosesItsSchema() throws Exception {
        String url = Server.POSTGRESQL.url();
        Server.execute(url, "CREATE SCHEMA by_schema", "CREATE SCHEMA by_sql", "CREATE SCHEMA by_property");
        Map<String, Consumer<HikariDataSource>> ways = Map.of(
                "schema", pool -> pool.setSchema("by_schema"),
                "sql", pool -> pool.setConnectionInitSql("SET search_path = by_sql"),
                "property", pool -> pool.addDataSourceProperty("currentSchema", "by_property"));
        for (String way : List.of("schema", "sql", "property")) {
            try (HikariDataSource pool = Server.pool(url)) {
                Objects.requireNonNull(ways.get(way)).accept(pool);
                write(JdbcStore.on(pool, options("Kept_Table")), way);

                assertThat(readAt(url, Fake.source(pool::getConnection), "Kept_Table"))
                        .isEqualTo(way);
            }
        }
    }

    @Test
    void onMySqlThePoolsCatalogIsKept() throws Exception {
        for (Server server : List.of(Server.MARIADB, Server.MYSQL)) {
            Server.execute(server.url(), "CREATE DATABASE by_catalog");
            try (HikariDataSource pool = Server.pool(server.url())) {
                pool.setCatalog("by_catalog");
                write(JdbcStore.on(pool, options("catalogued")), "of the pool");

                assertThat(readAt(server.url(), pool, "catalogued")).isEqualTo("of the pool");
            }
        }
    }

    @Test
    void aUrlThatHasRecordsOrNamesASchemaKeepsItsOwnTable() throws Exception {
        String url = Server.POSTGRESQL.url();
        Server.execute(url, "CREATE SCHEMA former", "CREATE SCHEMA chosen");
        try (HikariDataSource pool = Server.pool(url)) {
            pool.setSchema("former");
            write(JdbcStore.on(pool, options("moved")), "of the pool");
            assertThat(readAt(url + "&currentSchema=chosen", pool, "moved")).isEqualTo("nothing");
            assertThat(readAt(url, pool, "public.moved")).isEqualTo("nothing");

            write(JdbcStore.open(url, options("moved")), "of the URL");

            assertThat(readAt(url, pool, "moved")).isEqualTo("of the URL");
        }
    }

    @Test
    void aStoreOfItsOwnWorksWhileThePoolIsDown() throws Exception {
        DataSource down = Fake.source(() -> {
            throw new SQLException("down");
        });

        assertThat(readAt(Server.POSTGRESQL.url(), down, "alone")).isEqualTo("nothing");
        assertThat(readAt(Server.POSTGRESQL.url(), down, "alone")).isEqualTo("nothing");
    }

    @Test
    void aTableWithASimilarNameIsNoReasonToAskThePool() throws Exception {
        Server.execute(Server.POSTGRESQL.url(), "CREATE TABLE our2locks (id INT)");
        DataSource down = Fake.source(() -> {
            throw new SQLException("down");
        });

        assertThat(readAt(Server.POSTGRESQL.url(), down, "our_locks")).isEqualTo("nothing");
    }

    /** Tomcat's pool does not roll back by default. */
    @Test
    void aPoolWithoutAutoCommitGetsItsConnectionBackOutsideOfATransaction() throws Exception {
        String url = Server.POSTGRESQL.url();
        Server.execute(url, "CREATE SCHEMA unseen", Dialect.POSTGRESQL.tableDefinition("unseen.elsewhere"));
        try (Connection own = DriverManager.getConnection(url);
                Connection only = DriverManager.getConnection(url)) {
            only.setAutoCommit(false);
            DataSource pool = Fake.source(() -> Fake.connection((self, method, arguments) ->
                    method.getName().equals("close") ? null : Fake.call(only, method, arguments)));

            new TableOfPool(pool, url, "elsewhere").find(own, Dialect.POSTGRESQL);

            assertThat(only.getAutoCommit()).isFalse();
            assertThat(Queries.text(only, "SELECT 'usable'")).isEqualTo("usable");
        }
    }

    @Test
    void aTableThatOnlyThePoolsRoleCanReadIsNotReplacedByAnother() throws Exception {
        Server.execute(
                Server.POSTGRESQL.url(),
                "CREATE ROLE proprietor",
                "CREATE ROLE visitor LOGIN NOINHERIT IN ROLE proprietor",
                "CREATE SCHEMA owned AUTHORIZATION proprietor");
        String url = Server.POSTGRESQL.url().replace("user=postgres", "user=visitor");
        try (HikariDataSource pool = Server.pool(url)) {
            pool.setConnectionInitSql("SET ROLE proprietor; SET search_path = owned");
            write(JdbcStore.on(pool, options("hidden")), "of the pool");

            try (LeaseStore store = JdbcStore.openInPlaceOf(pool, url, new Properties(), options("hidden"))) {
                assertThat(Answers.failureOf(store.read("e/k"))).contains("\"owned\".hidden", "cannot read");
            }
        }
    }
}
