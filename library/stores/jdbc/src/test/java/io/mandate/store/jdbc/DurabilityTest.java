package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tables and settings by which a single server loses commits. */
@Tag("servers")
class DurabilityTest {
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(30));

    @Test
    void aTableThatBecomesUnloggedIsRefusedThoughTheConnectionStays() throws Exception {
        AtomicLong nowNanos = new AtomicLong();
        CheckedTable table = new CheckedTable(OPTIONS.table("public.\"Unlogged\""), null, false, nowNanos::get);
        try (Connection connection = DriverManager.getConnection(Server.POSTGRESQL.url())) {
            table.read(connection, List.of("keys/1"), OPTIONS.timeout());
            table.read(connection, List.of("keys/1"), OPTIONS.timeout());
            Queries.execute(connection, "ALTER TABLE \"Unlogged\" SET UNLOGGED");

            nowNanos.addAndGet(CheckedTable.KNOWN_NANOS_MAX);

            assertThatThrownBy(() -> table.read(connection, List.of("keys/1"), OPTIONS.timeout()))
                    .hasMessageContainingAll("is UNLOGGED", "SET LOGGED");
        }
    }

    @Test
    void aReadChecksTheTableItselfAndNoCheckIsDueAfterIt() throws Exception {
        AtomicLong nowNanos = new AtomicLong();
        CheckedTable table = new CheckedTable(OPTIONS.table("checked_by_reads"), null, false, nowNanos::get);
        try (Connection connection = DriverManager.getConnection(Server.POSTGRESQL.url())) {
            for (int i = 0; i < 4; i++) {
                nowNanos.addAndGet(CheckedTable.KNOWN_NANOS_MAX / 3);
                table.read(connection, List.of("keys/1"), OPTIONS.timeout());
            }
            assertThat(table.takeDueCheck()).isFalse();

            Queries.execute(connection, "ALTER TABLE checked_by_reads SET UNLOGGED");

            assertThatThrownBy(() -> table.read(connection, List.of("keys/1"), OPTIONS.timeout()))
                    .hasMessageContaining("is UNLOGGED");
        }
    }

    @Test
    void aTableThatIsCreatedWithMyIsamIsRefusedBeforeItsFirstWrite() throws Exception {
        for (Server server : List.of(Server.MARIADB, Server.MYSQL)) {
            String url = server.url() + "&sessionVariables=default_storage_engine=MyISAM";
            try (JdbcRecords records = JdbcStore.records(Server.at(url), OPTIONS.table("mandate.\"My Isam\""))) {
                String absent = Answers.get(records.read("keys/1")).version();
                String refusal = Answers.failureOf(records.compareAndSet("keys/1", absent, "first", ""));
                assertThat(refusal).contains("engine MyISAM");

                Server.execute(url, refusal.substring(refusal.indexOf("ALTER TABLE")));

                Answers.write(records, "keys/1", "first");
            }
        }
    }

    @Test
    void commitsWithoutFsyncContradictTheDeclarationAtOnce() throws Exception {
        JdbcOptions undeclared = OPTIONS.table("flush");
        try (JdbcRecords declared =
                        JdbcStore.records(Server.MARIADB.pool(), undeclared.replication(Replication.SYNCHRONOUS));
                JdbcRecords warned = JdbcStore.records(Server.MARIADB.pool(), undeclared)) {
            Answers.write(declared, "keys/1", "durable");
            Server.execute(Server.MARIADB.url(), "SET GLOBAL innodb_flush_log_at_trx_commit = 2");

            assertThat(Answers.failureOf(declared.read("keys/1"))).contains("innodb_flush_log_at_trx_commit is 2");
            Answers.write(warned, "keys/1", "perhaps durable");
        } finally {
            Server.execute(Server.MARIADB.url(), "SET GLOBAL innodb_flush_log_at_trx_commit = 1");
        }
    }
}
