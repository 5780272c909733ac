package io.mandate.store.jdbc;

import static io.mandate.store.jdbc.DialectGuardConformance.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables that a migration has made otherwise than the guard would, and users who lack a right that no write needs. */
@Tag("servers")
class ExistingTablesTest {
    private final String schema = "s" + Long.toHexString(UUID.randomUUID().getMostSignificantBits());
    private final AtomicInteger runs = new AtomicInteger();

    private JdbcGuardBuilder guard(String url, String resource) {
        return JdbcGuard.on(Server.at(url)).resource(resource).schema(schema);
    }

    private JdbcGuard created(Server server) throws SQLException {
        Server.execute(server.url(), "CREATE SCHEMA " + schema);
        JdbcGuard guard = guard(server.url(), "invoices").build();
        guard.createTables();
        return guard;
    }

    private String once(JdbcGuard guard, String id) {
        return guard.once(term(2), id, connection -> "run " + runs.incrementAndGet());
    }

    private void assertRefusedUntilFixed(Server server, String table, String change, String cause) throws Exception {
        JdbcGuard guard = created(server);
        guard.fence(term(1));
        Server.execute(server.url(), "ALTER TABLE " + schema + "." + table + " " + change);

        Throwable refusal = catchThrowable(() -> once(guard, "a"));

        assertThat(refusal).isInstanceOf(GuardException.class).hasMessageContainingAll(table, cause);
        try (Connection own = DriverManager.getConnection(server.url())) {
            own.setAutoCommit(false);
            assertThatThrownBy(() -> guard.enter(term(2), own)).hasMessageContaining(cause);
        }
        Server.execute(server.url(), String.valueOf(refusal.getMessage()).replaceFirst("(?s).*'(ALTER .*)'.*", "$1"));
        assertThat(once(guard, "a")).isEqualTo("run 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mandate_fence", "mandate_operation"})
    void anUnloggedTableIsRefused(String table) throws Exception {
        assertRefusedUntilFixed(Server.POSTGRESQL, table, "SET UNLOGGED", "UNLOGGED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mandate_fence", "mandate_operation"})
    void aTableWithoutTransactionsIsRefused(String table) throws Exception {
        assertRefusedUntilFixed(Server.MARIADB, table, "ENGINE=Aria", "Aria");
    }

    @Test
    @Tag("long")
    void alsoOnMySql() throws Exception {
        assertRefusedUntilFixed(Server.MYSQL, "mandate_fence", "ENGINE=MyISAM", "MyISAM");
    }

    @Test
    void aCollationThatIgnoresCaseSkipsNoOperation() throws Exception {
        JdbcGuard guard = created(Server.MARIADB);
        String table = schema + ".mandate_operation";
        Server.execute(
                Server.MARIADB.url(),
                "ALTER TABLE " + table + " CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci");
        JdbcGuard other = guard(Server.MARIADB.url(), "Invoices").build();

        assertThat(List.of(once(guard, "a"), once(guard, "a"))).containsOnly("run 1");
        Throwable refusal = catchThrowable(() -> once(guard, "A"));
        assertThat(refusal).hasMessageContainingAll("takes operation 'A'", "for 'a'");
        assertThatThrownBy(() -> once(other, "a")).hasMessageContainingAll("of Invoices", "of invoices");

        Server.execute(
                Server.MARIADB.url(), String.valueOf(refusal.getMessage()).replaceFirst("(?s).*'(ALTER .*)'.*", "$1"));
        assertThat(List.of(once(guard, "A"), once(other, "a"))).containsExactly("run 2", "run 3");
    }

    @Test
    void aUserWhoMayNotDeleteKeepsWriting() throws Exception {
        created(Server.POSTGRESQL);
        String url = Server.POSTGRESQL.url();
        Server.execute(
                url,
                "CREATE ROLE " + schema + " LOGIN",
                "GRANT USAGE ON SCHEMA " + schema + " TO " + schema,
                "GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA " + schema + " TO " + schema);
        JdbcGuard guard = guard(url.replace("user=postgres", "user=" + schema), "invoices")
                .retention(Duration.ofDays(1), 1)
                .build();
        String count = "SELECT count(*) FROM " + schema + ".mandate_operation";

        List.of("a", "b", "c").forEach(id -> once(guard, id));
        assertThat(Server.text(url, count)).isEqualTo("3");

        Server.execute(url, "GRANT DELETE ON " + schema + ".mandate_operation TO " + schema);
        assertThat(once(guard, "d")).isEqualTo("run 4");
        assertThat(Server.text(url, count)).isEqualTo("1");
    }

    @Test
    void aUserWhoMayNotNotifyKeepsWriting() throws Exception {
        Server.execute(Server.POSTGRESQL.url(), "CREATE ROLE " + schema + " LOGIN");
        Server.execute(Server.POSTGRESQL.url(), "CREATE DATABASE " + schema + " OWNER " + schema);
        String url = Server.POSTGRESQL.url().replace("/postgres?", "/" + schema + "?");
        Server.execute(url, "REVOKE EXECUTE ON FUNCTION pg_notify FROM PUBLIC");
        String ofUser = url.replace("user=postgres", "user=" + schema);
        JdbcOptions options = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(30));

        try (JdbcRecords records = JdbcStore.records(Server.at(ofUser), options.notifications(Server.at(ofUser)))) {
            Answers.write(records, "keys/1", "first");

            assertThat(Answers.get(records.read("keys/1")).content()).isEqualTo("first");
        }
    }
}
