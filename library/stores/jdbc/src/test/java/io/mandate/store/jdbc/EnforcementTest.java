package io.mandate.store.jdbc;

import static io.mandate.store.jdbc.DialectGuardConformance.term;
import static io.mandate.store.jdbc.EnforcedSchema.INSERT;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.jdbc.Enforcement;
import io.mandate.election.guard.jdbc.JdbcGuard;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an {@link Enforcement} is set up, changed and removed. */
@Tag("integration")
@Timeout(120)
class EnforcementTest {
    private static final String BLOCKED =
            "SELECT count(*) FROM pg_locks WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid))";

    @AutoClose
    private final EnforcedSchema db = new EnforcedSchema();

    private final Enforcement invoices = Enforcement.on("invoice").resource("invoices");

    EnforcementTest() throws SQLException {}

    private String functions() throws SQLException {
        return db.text("SELECT count(*) FROM pg_proc WHERE pronamespace = current_schema()::regnamespace");
    }

    @Test
    void aLaterCallReplacesModeAndResources() throws SQLException {
        invoices.warnOnly(true).apply(db.source);
        db.run(INSERT);
        invoices.warnOnly(false).apply(db.source);
        db.assertRefused(INSERT);

        db.enforce("invoice", "bills");

        db.guarded("bills", INSERT);
        db.assertRefusedUnder("invoices", INSERT);
    }

    @Test
    void theLastRemovalLeavesNothingBehind() throws SQLException {
        db.run("CREATE TABLE receipt (id INT)");
        invoices.apply(db.source);
        db.enforce("receipt", "invoices");
        db.run("ALTER TABLE invoice RENAME TO bill");

        Enforcement.on("bill").remove(db.source);
        db.run("INSERT INTO bill VALUES (1)");
        db.assertRefused("DELETE FROM receipt");
        db.guarded("invoices", "DELETE FROM receipt");

        db.run(Enforcement.on("receipt").removeSql(), Enforcement.on("receipt").removeSql(), "DELETE FROM receipt");
        assertThat(functions()).isEqualTo("0");
        db.guarded("invoices", "DELETE FROM receipt");
    }

    @Test
    void aPartitionIsReleasedByItsParentOrOnceItIsDetached() throws SQLException {
        db.run("CREATE TABLE orders (id INT) PARTITION BY LIST (id)", "CREATE TABLE old PARTITION OF orders DEFAULT");
        db.enforce("orders", "orders");
        assertThatThrownBy(() -> Enforcement.on("old").remove(db.source)).hasMessageContaining("part of its parent");

        db.run("ALTER TABLE orders DETACH PARTITION old");
        db.assertRefused("DELETE FROM old");
        Enforcement.on("old").remove(db.source);

        db.run("DELETE FROM old");
        db.assertRefused("DELETE FROM orders");
    }

    @Test
    void aRepeatedCallRestoresWhatWasDisabled() throws SQLException {
        invoices.apply(db.source);
        db.run("ALTER TABLE invoice DISABLE TRIGGER USER", "ALTER TABLE mandate_fence DISABLE TRIGGER USER", INSERT);

        invoices.apply(db.source);

        db.assertRefused(INSERT);
        db.guarded("invoices", INSERT);
    }

    @Test
    void aRenamedSchemaKeepsWorking() throws SQLException {
        invoices.apply(db.source);
        db.run("ALTER SCHEMA %1$s RENAME TO %1$s_new; SET search_path = %1$s_new".formatted(db.name));
        db.run(
                "CREATE TABLE receipt (id INT)",
                Enforcement.on("receipt").resource("invoices").applySql());

        db.guarded("invoices", INSERT, "DELETE FROM receipt");
        db.assertRefused(INSERT);
    }

    @Test
    void instancesMayStartAtOnce() {
        IntStream.range(0, 4)
                .mapToObj(instance -> CompletableFuture.runAsync(
                        () -> Enforcement.on("invoice")
                                .resource("invoices")
                                .lockTimeout(Duration.ofMinutes(1))
                                .apply(db.source),
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        db.assertRefused(INSERT);
    }

    @Test
    void anotherInstanceMayCreateTheGuardsTablesMeanwhile() throws SQLException {
        db.run("BEGIN", "CREATE TABLE mandate_fence (resource TEXT, election TEXT, token BIGINT, version BIGINT)");
        CompletableFuture<Void> applied = CompletableFuture.runAsync(
                () -> invoices.lockTimeout(Duration.ofMinutes(1)).apply(db.source));
        eventually("the call waits", () -> !db.text(BLOCKED).equals("0"));
        db.run("COMMIT");
        applied.join();

        db.assertRefused(INSERT);
        db.guarded("invoices", INSERT);
    }

    @Test
    void onlyAChangeWaitsForABusyTableAndNotForLong() throws SQLException {
        invoices.lockTimeout(Duration.ofMillis(100)).apply(db.source);
        db.session.setAutoCommit(false);
        db.guard("invoices").fence(term(1), db.session);
        db.run(INSERT);

        invoices.apply(db.source);
        assertThatThrownBy(() -> invoices.warnOnly(true).apply(db.source))
                .isInstanceOf(GuardException.class)
                .hasMessageContainingAll("invoice", "100 ms", "raise the lock timeout");

        db.session.commit();
        db.assertRefused(INSERT);
    }

    @Test
    void aMigrationKeepsItsOwnLockTimeout() throws SQLException {
        db.run("BEGIN", "SET LOCAL lock_timeout = '7s'", invoices.applySql());

        assertThat(db.text("SHOW lock_timeout")).isEqualTo("7s");
    }

    /** Returns the URL of a user who may write the tables that exist, and owns nothing. */
    private String applicationUrl() throws SQLException {
        db.run(("CREATE ROLE %1$s LOGIN; GRANT USAGE ON SCHEMA %1$s TO %1$s;"
                        + " GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA %1$s TO %1$s;"
                        + " REVOKE ALL ON ALL FUNCTIONS IN SCHEMA %1$s FROM PUBLIC")
                .formatted(db.name));
        return db.url.replace("user=postgres", "user=" + db.name);
    }

    private Enforcement partitionedOrders() throws SQLException {
        db.run("CREATE TABLE orders (id INT) PARTITION BY LIST (id)");
        Enforcement orders = Enforcement.on("orders").resource("orders").lockTimeout(Duration.ofMinutes(1));
        orders.apply(db.source);
        return orders;
    }

    @Test
    void anApplicationStartsAfterPartitionsWereAdded() throws SQLException {
        Enforcement orders = partitionedOrders();
        db.run(
                "CREATE TABLE created PARTITION OF orders FOR VALUES IN (1)",
                "CREATE TABLE attached (id INT); ALTER TABLE orders ATTACH PARTITION attached FOR VALUES IN (2)",
                "CREATE TABLE divided PARTITION OF orders FOR VALUES IN (3) PARTITION BY LIST (id)",
                "CREATE TABLE below PARTITION OF divided DEFAULT");

        try (Warnings warnings = new Warnings("io.mandate.election.guard.jdbc.Enforcement")) {
            orders.apply(Server.at(applicationUrl()));
            assertThat(warnings.containing("table below"))
                    .singleElement()
                    .asString()
                    .contains("TRUNCATE");
        }

        db.assertRefused("INSERT INTO created VALUES (1)");
        db.assertRefused("INSERT INTO attached VALUES (2)");
        db.assertRefused("INSERT INTO below VALUES (3)");
    }

    @Test
    void soDoesTheOwnerWhileANewPartitionIsBusy() throws SQLException {
        Enforcement orders = partitionedOrders();
        db.run("CREATE TABLE busy PARTITION OF orders DEFAULT");
        db.run("BEGIN", "LOCK TABLE busy IN ROW EXCLUSIVE MODE");
        // Calls take turns by this lock, and the short timeout must not run out behind another test.
        String alone = "SELECT pg_advisory_lock(1835101796, 1701733999)";

        Server.execute(db.url, alone, orders.lockTimeout(Duration.ofMillis(20)).applySql());

        db.run("COMMIT");
        orders.lockTimeout(Duration.ofMinutes(1)).apply(db.source);
        db.assertRefused("TRUNCATE busy");
    }

    @Test
    void anApplicationStartsAfterACascadeWasAdded() throws SQLException {
        invoices.apply(db.source);
        db.run("CREATE TABLE customer (id INT PRIMARY KEY)");
        db.run("ALTER TABLE invoice ADD FOREIGN KEY (id) REFERENCES customer ON DELETE CASCADE");

        invoices.apply(Server.at(applicationUrl()));

        db.assertRefused("DELETE FROM invoice");
    }

    @Test
    void aRepetitionFailsIfWritesToANewChildWouldPass() throws SQLException {
        invoices.apply(db.source);
        db.run("CREATE TABLE credit () INHERITS (invoice)");
        DataSource application = Server.at(applicationUrl());

        assertThatThrownBy(() -> invoices.apply(application)).hasMessageContainingAll("credit", "as the owner");
    }

    @Test
    void anApplicationNeedsNoFurtherRightsAndCannotChangeIt() throws SQLException {
        invoices.apply(db.source);
        String url = applicationUrl();
        DataSource application = Server.at(url);

        invoices.apply(application);
        JdbcGuard.on(application).resource("invoices").build().update(term(1), connection -> {
            Queries.execute(connection, INSERT);
            return "";
        });
        EnforcedSchema.assertRefused(INSERT, () -> Server.execute(url, INSERT));
        assertThatThrownBy(() -> invoices.remove(application)).hasMessageContaining("run this as the owner");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a'; DROP TABLE invoice; --",
                "$mandate$ $body$ $$ ${x} {fn now()} ?",
                "\"b\\' /* %s %I :name \\u0027",
                "Ünï.😀"
            })
    void namesStayText(String name) throws SQLException {
        String quoted = '"' + name.replace("\"", "\"\"") + '"';
        String table = quoted + "." + quoted;
        db.run("CREATE SCHEMA " + quoted, "CREATE TABLE " + table + " (id INT) PARTITION BY LIST (id)");
        db.run("CREATE TABLE part PARTITION OF " + table + " DEFAULT", "SET standard_conforming_strings = off");
        Enforcement enforcement = Enforcement.on(table).resource(name).schema(quoted);
        db.run(enforcement.applySql(), "RESET standard_conforming_strings");

        db.assertRefused("INSERT INTO " + table + " VALUES (1)").withMessageContaining("resource \"" + name + "\"");
        JdbcGuard.on(db.source).resource(name).schema(quoted).build().update(term(1), connection -> {
            Queries.execute(connection, "INSERT INTO part VALUES (1)");
            return "";
        });
        enforcement.remove(db.source);
        db.run("DELETE FROM " + table, INSERT);
    }

    @Test
    void aNameIsTakenAsWrittenBeforeItIsFolded() throws SQLException {
        db.run("CREATE TABLE \"Invoice\" (id INT)");
        db.enforce("Invoice", "invoices");
        db.assertRefused("DELETE FROM \"Invoice\"");
        db.run(INSERT);

        db.enforce(db.name.replace('e', 'E') + ".INVOICE", "invoices");
        db.assertRefused(INSERT);
    }

    @Test
    void whatCannotBeEnforcedIsRefusedWithoutATrace() throws SQLException {
        db.run("CREATE VIEW seen AS SELECT * FROM invoice");
        db.guard("invoices").createTables();

        assertThatThrownBy(() -> db.enforce("Missing", "r")).hasMessageContaining("\"Missing\" or \"missing\"");
        assertThatThrownBy(() -> db.enforce("seen", "r")).hasMessageContaining("tables behind it");
        assertThatThrownBy(() -> db.enforce("mandate_fence", "r")).hasMessageContaining("the guard itself");
        assertThatThrownBy(() -> invoices.schema("absent").apply(db.source)).hasMessageContaining("no schema");
        assertThat(functions()).isEqualTo("0");

        assertThatIllegalStateException().isThrownBy(Enforcement.on("invoice")::applySql);
        assertThatIllegalArgumentException().isThrownBy(() -> Enforcement.on("ü".repeat(32)));
        assertThatIllegalArgumentException().isThrownBy(() -> invoices.resourcePrefix(""));
        assertThatIllegalArgumentException().isThrownBy(() -> invoices.resource("a\tb"));
        assertThatIllegalArgumentException().isThrownBy(() -> invoices.lockTimeout(Duration.ofNanos(1)));
        IntStream.range(1, 100).forEach(number -> invoices.resource("r" + number));
        assertThatIllegalArgumentException().isThrownBy(() -> invoices.resource("one more"));
    }

    @Test
    void otherDatabasesAreRefusedByName() throws SQLException {
        assertThatThrownBy(() -> invoices.apply(Server.H2.pool())).hasMessageContaining("this is H2");
        DataSource cockroach = new Disguise(StandIn.COCKROACHDB).source();
        assertThatThrownBy(() -> invoices.apply(cockroach)).hasMessageContaining("this is CockroachDB");
    }

    @Test
    @Tag("servers")
    void soAreMySqlAndMariaDb() {
        for (Server server : List.of(Server.MYSQL, Server.MARIADB)) {
            assertThatThrownBy(() -> invoices.apply(server.pool()))
                    .hasMessageContaining("this is " + (server == Server.MYSQL ? "MySQL" : "MariaDB"));
        }
    }
}
