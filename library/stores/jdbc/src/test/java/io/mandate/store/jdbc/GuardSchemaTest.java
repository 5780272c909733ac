package io.mandate.store.jdbc;

import static io.mandate.store.jdbc.DialectGuardConformance.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.jdbc.Enforcement;
import io.mandate.election.guard.jdbc.GuardFunctions;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.spi.TermText;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Guards, functions and enforcements find the same tables, or say that they may not. */
@Tag("servers")
class GuardSchemaTest {
    private static final AtomicInteger NAMES = new AtomicInteger();

    /** Connections have the schema {@code app}, and some guards name {@code ops}. */
    private abstract static class Rules {
        final String id = "place_" + NAMES.incrementAndGet();
        final String app = id + "_app";
        final String ops = id + "_ops";

        @AutoClose
        final Warnings warnings = new Warnings("io.mandate.election.guard.jdbc.SecondFence");

        /** Returns the URL of connections that have this default schema. */
        abstract String url(String schema);

        /** Runs the printed script. */
        abstract void runScript(String url, String script) throws SQLException;

        abstract GuardFunctions functions();

        DataSource in(String schema) {
            return Server.at(url(schema));
        }

        JdbcGuard guardOfOps() {
            JdbcGuard guard =
                    JdbcGuard.on(in(app)).resource("invoices").schema(ops).build();
            guard.createTables();
            return guard;
        }

        static JdbcGuard guard(DataSource source) {
            JdbcGuard guard = JdbcGuard.on(source).resource("invoices").build();
            guard.createTables();
            return guard;
        }

        /** Asserts that the routines of a schema refuse a term once the guard has written with a later one. */
        void assertFences(JdbcGuard guard, String url, String schema) throws SQLException {
            guard.fence(term(2));
            try (Connection connection = DriverManager.getConnection(url)) {
                connection.setAutoCommit(false);
                String routine = schema + ".mandate_fence";
                assertThatThrownBy(() -> FunctionGuard.call(connection, routine, "invoices", TermText.of(term(1))))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                stale -> assertThat(stale.getSQLState()).isEqualTo("MN001"));
            }
        }

        String tablesIn(String schema) throws SQLException {
            return Server.text(
                    url(app),
                    "SELECT COUNT(*) FROM information_schema.tables WHERE table_name LIKE 'mandate%'"
                            + " AND table_schema = '" + schema + "'");
        }

        List<String> warningsOfOps() {
            return warnings.containing(ops + ".mandate_fence");
        }

        @Test
        void functionsGetNoTablesBesideThoseThatAGuardOfTheSameSchemaNames() throws SQLException {
            guardOfOps();

            assertThatThrownBy(() -> GuardFunctions.install(in(app)))
                    .isInstanceOf(GuardException.class)
                    .hasMessageContainingAll(ops + ".mandate_fence", "--schema");
            assertThatThrownBy(() -> runScript(url(app), functions().script()))
                    .hasMessageContainingAll(ops + ".mandate_fence", "--schema");
            assertThat(tablesIn(app)).isEqualTo("0");
        }

        @Test
        void functionsInTheNamedSchemaFenceItsGuard() throws SQLException {
            GuardFunctions.install(in(app), ops);
            GuardFunctions.install(in(app), ops);
            GuardFunctions.purge(in(app), ops);

            assertFences(guardOfOps(), url(app), ops);
            assertThat(tablesIn(app)).isEqualTo("0");
            assertThat(warningsOfOps()).isEmpty();
        }

        @Test
        void soDoThoseOfAScriptWhoseSchemaIsNotForgottenLater() throws SQLException {
            runScript(url(app), functions().script(ops));

            assertThatThrownBy(() -> GuardFunctions.install(in(app))).hasMessageContaining(ops + ".mandate_fence");
            assertFences(guardOfOps(), url(app), ops);
        }

        @Test
        void namingTheOwnSchemaCreatesASecondPair() throws SQLException {
            guardOfOps();

            GuardFunctions.install(in(app), app);

            assertFences(guard(in(app)), url(app), app);
        }

        @Test
        void eachTenantHasItsOwnTables() throws SQLException {
            GuardFunctions.install(in(ops));
            runScript(url(app), functions().script());
            GuardFunctions.install(in(app));

            assertFences(guard(in(app)), url(app), app);
            guard(in(ops)).fence(term(1));
            assertThat(warningsOfOps()).noneMatch(warning -> warning.contains(app));
        }

        @Test
        void aGuardThatNamesAnotherSchemaThanTheFunctionsWarnsOnce() {
            GuardFunctions.install(in(app));

            guardOfOps();
            guardOfOps();

            assertThat(warningsOfOps()).singleElement().asString().contains(app + ".mandate_fence", "drop one pair");
        }

        @Test
        void aGuardThatNamesNoSchemaWarnsOfTheFunctionsInANamedOne() {
            GuardFunctions.install(in(app), ops);

            guard(in(app));

            assertThat(warningsOfOps()).hasSize(1);
        }
    }

    @Nested
    class Postgres extends Rules {
        private final String plain = Server.POSTGRESQL.url().replace("/postgres?", "/" + id + "?");
        private final Enforcement invoices = Enforcement.on("invoice").resource("invoices");

        @BeforeEach
        void createDatabase() throws SQLException {
            Server.execute(Server.POSTGRESQL.url(), "CREATE DATABASE " + id);
            Server.execute(plain, "CREATE SCHEMA " + app, "CREATE SCHEMA " + ops, "CREATE TABLE invoice (id INT)");
        }

        @Override
        String url(String schema) {
            return plain + "&currentSchema=" + schema;
        }

        @Override
        void runScript(String url, String script) throws SQLException {
            Server.execute(url, script);
        }

        @Override
        GuardFunctions functions() {
            return GuardFunctions.POSTGRESQL;
        }

        @Test
        void publicGetsNoTablesBesideOthersEvenWithoutANote() throws SQLException {
            guard(in(ops));

            assertThatThrownBy(() -> GuardFunctions.install(Server.at(plain)))
                    .hasMessageContaining(ops + ".mandate_fence");
            assertThatThrownBy(() -> invoices.apply(Server.at(plain))).hasMessageContaining(ops + ".mandate_fence");
            assertThat(tablesIn("public")).isEqualTo("0");
        }

        @Test
        void publicMayBeOneOfTheTenants() throws SQLException {
            GuardFunctions.install(in(ops));
            Server.execute(url(app), "CREATE TABLE invoice (id INT)");
            invoices.apply(in(app));

            GuardFunctions.install(Server.at(plain));

            assertThat(tablesIn("public")).isEqualTo("2");
            assertThat(warningsOfOps()).isEmpty();
        }

        @Test
        void twoPairsThatExistGoOnWithAWarning() {
            guard(Server.at(plain));
            guard(in(ops));

            GuardFunctions.install(Server.at(plain));

            assertThat(warningsOfOps()).hasSize(1);
        }

        @Test
        void aScriptHidesNoTableLaterOnTheSearchPath() throws SQLException {
            JdbcGuard guard = guardOfOps();

            runScript(url(app + "," + ops), functions().script());

            assertFences(guard, url(app), app);
        }

        @Test
        void norDoesAGuardThatCannotReadIt() throws SQLException {
            guardOfOps();
            Server.execute(plain, "CREATE ROLE %1$s LOGIN; GRANT ALL ON SCHEMA %1$s, %2$s TO %1$s".formatted(app, ops));

            guard(Server.at(url(app + "," + ops).replace("user=postgres", "user=" + app)));

            assertThat(tablesIn(app)).isEqualTo("0");
        }

        @Test
        void functionsInTheSchemaOfARoleKeepToItForOtherRoles() throws SQLException {
            GuardFunctions.install(Server.at(plain));
            Server.execute(plain, "CREATE ROLE %1$s LOGIN; GRANT ALL ON SCHEMA %1$s TO %1$s".formatted(ops));
            JdbcGuard guard = guardOfOps();
            Server.execute(plain, "GRANT ALL ON ALL TABLES IN SCHEMA %1$s TO %1$s".formatted(ops));

            GuardFunctions.install(Server.at(plain.replace("user=postgres", "user=" + ops)));

            assertFences(guard, plain, ops);
        }

        @Test
        void aTenantThatFindsSharedFunctionsIsWarned() {
            GuardFunctions.install(in(ops));
            guard(in(app));

            guard(in(app + "," + ops));

            assertThat(warningsOfOps()).hasSize(1);
        }

        @Test
        void aMigrationKeepsItsSearchPath() throws SQLException {
            try (Connection connection = DriverManager.getConnection(url(app))) {
                connection.setAutoCommit(false);
                Queries.execute(connection, functions().liquibaseChangelog(ops));

                assertThat(Queries.text(connection, "SHOW search_path")).isEqualTo(app);
            }
        }
    }

    private abstract static class OnMySql extends Rules {
        private final Server server;

        OnMySql(Server server) {
            this.server = server;
        }

        @BeforeEach
        void createDatabases() throws SQLException {
            Server.execute(server.url(), "CREATE DATABASE " + app, "CREATE DATABASE " + ops);
        }

        @Override
        String url(String schema) {
            return server.url().replace("/mandate?", "/" + schema + "?");
        }

        @Override
        void runScript(String url, String script) throws SQLException {
            Server.execute(url, script.replaceAll("(?m)^DELIMITER .*\n", "").split("\n//\n"));
        }

        @Override
        GuardFunctions functions() {
            return GuardFunctions.MYSQL;
        }

        @Test
        void tablesWithoutANoteOrProceduresAreWarnedOf() {
            guard(in(ops));

            GuardFunctions.install(in(app));

            assertThat(warnings.containing(app + ".mandate_fence and")).hasSize(1);
        }
    }

    @Nested
    @Tag("long")
    class MySql extends OnMySql {
        MySql() {
            super(Server.MYSQL);
        }
    }

    @Nested
    class MariaDb extends OnMySql {
        MariaDb() {
            super(Server.MARIADB);
        }
    }
}
