package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.jdbc.GuardFunctions;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcIsolation;
import io.mandate.election.guard.jdbc.JdbcRow;
import io.mandate.election.spi.TermText;
import io.mandate.fixtures.Pgpool;
import io.mandate.fixtures.PostgresReplicas;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** E15 where something stands between the guard and its database: a proxy, a routing data source or a switchover. */
@Tag("servers")
@Timeout(180)
class GuardProxiesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static Connection frozen(GuardedDatabase database) throws SQLException {
        database.withdraw("account", 1);
        Connection frozen = database.begin();
        database.fence(frozen, "account", 1);
        return frozen;
    }

    private static DataSource filtered(String url, Fake.Filter filter) {
        return Fake.source(() -> Fake.before(DriverManager.getConnection(url), filter));
    }

    @Test
    void behindPgpoolNeitherAGuardNorAFunctionEndsASession() throws Exception {
        PostgresReplicas servers = new PostgresReplicas();
        try (GuardedDatabase terms = new GuardedDatabase("PostgreSQL");
                Pgpool pgpool = new Pgpool(servers);
                Connection frozen = DriverManager.getConnection(pgpool.url("postgres"));
                Connection script = DriverManager.getConnection(pgpool.url("postgres"))) {
            DataSource pooled = Server.at(pgpool.url("postgres"));
            DataSource direct = servers.primary();
            JdbcGuard.on(direct).resource("any").build().createTables();
            frozen.setAutoCommit(false);
            JdbcGuard.on(pooled).resource("java").build().fence(terms.term(1), frozen);
            assertWaits(direct, "java", terms);
            frozen.commit();

            GuardFunctions.install(pooled);
            FunctionGuard.begin(frozen, "script", TermText.of(terms.term(1)));
            assertWaits(pooled, "script", terms);
            assertWaits(direct, "script", terms);
            Queries.execute(script, "SET lock_timeout = '200ms'");
            assertThatThrownBy(() -> FunctionGuard.begin(script, "script", TermText.of(terms.term(2))))
                    .hasMessageContaining("lock timeout");

            frozen.commit();
            JdbcGuard busy = JdbcGuard.on(pooled)
                    .resource("busy")
                    .idleTransactionTimeout(Duration.ofHours(1))
                    .build();
            for (int session = 0; session < 8; session++) {
                // Half of the sessions read from the standby, which would end them while they work on the primary.
                busy.update(terms.term(1), connection -> {
                    assertThat(Queries.text(
                                    connection, "SELECT current_setting('idle_in_transaction_session_timeout')"))
                            .isEqualTo("1h");
                    assertThat(PostgresReplicas.count(
                                    servers.standby(),
                                    "pg_stat_activity WHERE query LIKE '%idle_in_tr%' AND pid <> pg_backend_pid()"))
                            .isZero();
                    return "";
                });
            }
            assertThat(pgpool.hasDetachedServer()).isFalse();
        } finally {
            servers.end();
        }
    }

    @Test
    void functionsThatWereInstalledPastPgpoolEndOnlyASessionThatSaysItIsDirect() throws Exception {
        PostgresReplicas servers = new PostgresReplicas();
        try (GuardedDatabase terms = new GuardedDatabase("PostgreSQL");
                Pgpool pgpool = new Pgpool(servers);
                Connection pooled = DriverManager.getConnection(pgpool.url("postgres"));
                Connection direct = servers.primary().getConnection();
                Connection script = servers.primary().getConnection()) {
            GuardFunctions.install(servers.primary());
            Queries.execute(script, "SET lock_timeout = '200ms'");
            Queries.execute(direct, "SET mandate.pgpool = off");
            FunctionGuard.begin(pooled, "pooled", TermText.of(terms.term(1)));
            FunctionGuard.begin(direct, "direct", TermText.of(terms.term(1)));

            assertWaits(servers.primary(), "pooled", terms);
            assertThatThrownBy(() -> FunctionGuard.begin(script, "pooled", TermText.of(terms.term(2))))
                    .hasMessageContaining("lock timeout");
            script.rollback();
            Queries.execute(script, "SET lock_timeout = 0");
            FunctionGuard.begin(script, "direct", TermText.of(terms.term(2)));

            pooled.commit();
            assertThatThrownBy(direct::commit).isInstanceOf(SQLException.class);
            assertThat(pgpool.hasDetachedServer()).isFalse();
        } finally {
            servers.end();
        }
    }

    @Test
    void anIsolationLevelDoesNotStayOnTheSessionsOfAPooler() throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase("PostgreSQL")) {
            for (String url : List.of(database.url, database.url + "&autosave=always")) {
                String levels = "SELECT current_setting('transaction_isolation') || ', '"
                        + " || current_setting('default_transaction_isolation')";
                JdbcGuard guard = JdbcGuard.on(Server.at(url))
                        .resource("account")
                        .isolation(JdbcIsolation.SERIALIZABLE)
                        .build();

                String seen = guard.update(database.term(1), connection -> Queries.text(connection, levels));

                assertThat(seen).startsWith(url.equals(database.url) ? "serializable, read committed" : "serializable");
            }
        }
    }

    private static void assertWaits(DataSource dataSource, String resource, GuardedDatabase terms) {
        JdbcGuard guard =
                JdbcGuard.on(dataSource).resource(resource).lockTimeout(SECOND).build();
        assertThatThrownBy(() -> guard.fence(terms.term(2))).hasCauseInstanceOf(SQLTimeoutException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "MySQL"})
    void aLookChangesTheIsolationOnlyForItsSessionAndPutsItBack(String product) throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase(product)) {
            Connection frozen = frozen(database);
            Connection pooled = database.begin();
            pooled.setAutoCommit(true);
            Queries.execute(pooled, "SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE");
            String settings = "SHOW SESSION VARIABLES WHERE Variable_name RLIKE 'isolation|autocommit|timeout'";
            List<List<String>> before = Queries.rows(pooled, settings);
            List<String> sent = new CopyOnWriteArrayList<>();
            Connection kept = Fake.before(pooled, (method, sql) -> sent.add(sql) && !method.equals("close"));

            JdbcGuard.on(Fake.source(() -> kept)).resource("account").build().fence(database.term(2));

            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
            assertThat(Queries.rows(pooled, settings)).isEqualTo(before);
            assertThat(sent).noneMatch(sql -> sql.startsWith("SET TRANSACTION"));
        }
    }

    @Test
    void aDriverThatPreparesEveryStatementEndsThePredecessorAndNotTheServer() throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase("MySQL")) {
            Connection frozen = frozen(database);
            String url = database.url + "&useCursorFetch=true&defaultFetchSize=100";
            // As a proxy may, this prepares the KILL too.
            DataSource preparing = filtered(url, (method, sql) -> !method.equals("setFetchSize"));

            JdbcGuard.on(preparing).resource("account").build().fence(database.term(2));

            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        }
    }

    @Test
    void onVitessNoSessionIsChangedOrEnded() throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase("MariaDB")) {
            Connection frozen = frozen(database);
            List<String> sent = new CopyOnWriteArrayList<>();
            DataSource vitess = Fake.source(() -> {
                Connection real = Fake.before(database.begin(), (method, sql) -> sent.add(sql));
                DatabaseMetaData server = real.getMetaData();
                DatabaseMetaData gateway = Fake.of(
                        DatabaseMetaData.class,
                        (self, method, arguments) -> method.getName().equals("getDatabaseProductVersion")
                                ? "8.0.40-Vitess"
                                : method.invoke(server, arguments));
                return Fake.connection((self, method, arguments) ->
                        method.getName().equals("getMetaData") ? gateway : method.invoke(real, arguments));
            });

            assertWaits(vitess, "account", database);

            frozen.commit();
            assertThat(sent).noneMatch(sql -> sql.startsWith("SET") || sql.startsWith("KILL"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "MySQL"})
    void aKillThatIsDelayedSparesTheSessionsNextTransaction(String product) throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase(product)) {
            Connection late = frozen(database);
            AtomicBoolean hasMovedOn = new AtomicBoolean();
            DataSource delaying = filtered(database.url, (method, sql) -> {
                if (sql.startsWith("KILL") && hasMovedOn.compareAndSet(false, true)) {
                    late.rollback();
                    Queries.execute(late, "INSERT INTO account SELECT 2, SLEEP(0.01)");
                }
                return true;
            });

            JdbcGuard.on(delaying).resource("account").build().fence(database.term(2));

            assertThat(hasMovedOn).isTrue();
            late.commit();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "MySQL"})
    void aKillThatIsDelayedSparesAPredecessorThatHasCommitted(String product) throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase(product)) {
            Connection late = frozen(database);
            AtomicBoolean hasMovedOn = new AtomicBoolean();
            DataSource delaying = filtered(database.url, (method, sql) -> {
                if (sql.startsWith("KILL") && hasMovedOn.compareAndSet(false, true)) {
                    late.commit();
                    Queries.execute(late, "INSERT INTO account SELECT 2, SLEEP(0.01)");
                }
                return true;
            });

            JdbcGuard.on(delaying).resource("account").build().fence(database.term(2));

            assertThat(hasMovedOn).isTrue();
            late.commit();
        }
    }

    @Test
    void aTenantsPredecessorIsEndedAndThatOfTheDefaultDatabaseIsNot() throws SQLException {
        try (GuardedDatabase tenant = new GuardedDatabase("MySQL");
                GuardedDatabase sameServer = new GuardedDatabase("MySQL");
                GuardedDatabase otherServer = new GuardedDatabase("MariaDB")) {
            long token = 0;
            for (GuardedDatabase standard : List.of(sameServer, otherServer)) {
                Connection bystander = standard.begin();
                standard.guard("account").build().fence(tenant.term(1), bystander);
                Connection frozen = tenant.begin();
                tenant.fence(frozen, "account", ++token);
                Thread own = Thread.currentThread();
                DataSource routing = Fake.source(
                        () -> DriverManager.getConnection(Thread.currentThread() == own ? tenant.url : standard.url));
                JdbcGuard guard = JdbcGuard.on(routing)
                        .resource("account")
                        .lockTimeout(Duration.ofSeconds(standard == sameServer ? 60 : 2))
                        .build();
                Connection successor = tenant.begin();
                long next = ++token;
                if (standard == otherServer) {
                    assertThatThrownBy(() -> guard.fence(tenant.term(next), successor))
                            .isInstanceOf(SQLTimeoutException.class);
                    successor.rollback();
                }

                guard.fence(tenant.term(next), successor);

                successor.commit();
                bystander.commit();
                assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PostgreSQL", "MySQL"})
    void theLockTimeoutNeedsNoCancelRequest(String product) throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase(product)) {
            database.withdraw("account", 1);
            Connection unfenced = database.begin();
            Queries.rows(unfenced, "SELECT token FROM mandate_fence FOR UPDATE");
            DataSource withoutCancel = filtered(database.url, (method, sql) -> !method.equals("setQueryTimeout"));
            JdbcGuard guard = JdbcGuard.on(withoutCancel)
                    .resource("account")
                    .lockTimeout(SECOND)
                    .build();

            // PostgreSQL ends the wait itself, so that no session is left waiting.
            assertThatThrownBy(() -> guard.fence(database.term(2)))
                    .cause()
                    .isInstanceOfSatisfying(
                            SQLTimeoutException.class,
                            timeout ->
                                    assertThat(timeout.getSQLState()).startsWith(database.isPostgres ? "55P03" : "08"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "MySQL", "MariaDB functions", "MySQL functions"})
    void aPrivilegedUserDoesNotWriteToAFormerPrimary(String way) throws SQLException {
        try (GuardedDatabase database = new GuardedDatabase(way)) {
            Server.execute(
                    database.url, "ALTER TABLE account ADD fence BIGINT DEFAULT 0, ADD version BIGINT DEFAULT 0");
            database.withdraw("account", 1);
            Connection connection = database.begin();
            DataSource pool = Server.at(database.url);
            try {
                assertThatThrownBy(() -> (database.usesFunctions
                                        ? new FunctionGuard(pool, "account", () -> {})
                                        : database.guard("account").build())
                                .update(database.term(1), lent -> {
                                    Queries.execute(lent, "UPDATE account SET balance = 0");
                                    Server.execute(database.url, "SET GLOBAL read_only = ON");
                                    return "";
                                }))
                        .isInstanceOf(GuardException.class)
                        .hasMessageContaining("read_only");
                for (long token : List.of(1, 2)) {
                    assertThatThrownBy(() -> database.fence(connection, "account", token))
                            .hasMessageContaining("read_only");
                    connection.rollback();
                }
                JdbcRow row =
                        JdbcRow.of("account").token("fence").version("version").key("id", 1);
                assertThatThrownBy(() -> row.update(database.term(1), connection, Map.of("balance", 0)))
                        .hasMessageContaining("read_only");
            } finally {
                Server.execute(database.url, "SET GLOBAL read_only = OFF");
            }
            assertThat(database.balance(connection)).isEqualTo(90);
        }
    }
}
