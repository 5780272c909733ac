package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcRow;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.ExternalTool;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.fixtures.Unpacked;
import io.mandate.testkit.internal.StoppedTerm;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** A primary with a semi-synchronous replica, and statement-based replication. The last test ends the primary. */
@Tag("servers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // JUnit calls start() first.
class MariaDbReplicaTest {
    private static final JdbcOptions OPTIONS =
            JdbcOptions.DEFAULT.replication(Replication.SYNCHRONOUS).timeout(Duration.ofSeconds(30));

    private final Unpacked primaryFiles = new Unpacked(ExternalTool.MARIADB);
    private final Unpacked replicaFiles = new Unpacked(ExternalTool.MARIADB);
    private String primary;
    private String replica;

    MariaDbReplicaTest() throws Exception {}

    private static String start(Unpacked files, String... options) {
        return new Server("MariaDB", () -> MySqlProcess.startMariaDb(files, options)).url();
    }

    @BeforeAll
    void start() throws Exception {
        primary = start(primaryFiles, "--server-id=1", "--log-bin=log", "--binlog-format=STATEMENT");
        replica = start(replicaFiles, "--server-id=2", "--read-only", "--rpl-semi-sync-slave-enabled");
        Server.execute(
                primary,
                "CREATE USER app@localhost",
                "GRANT SELECT, INSERT, UPDATE, CREATE ON mandate.* TO app@localhost",
                "SET GLOBAL rpl_semi_sync_master_enabled = ON");
        Server.execute(
                replica,
                "CHANGE MASTER TO master_host = '127.0.0.1', master_user = 'root', master_port = "
                        + URI.create(primary.substring("jdbc:".length())).getPort());
    }

    @BeforeEach
    void replicate() throws Exception {
        Server.execute(primary, "SET GLOBAL rpl_semi_sync_master_timeout = 86400000");
        Server.execute(replica, "START SLAVE");
        eventually(
                "the replica is there",
                () -> status("clients").equals("1") && status("status").equals("ON"));
    }

    @AfterAll
    void stop() {
        primaryFiles.kill();
        replicaFiles.kill();
    }

    private String status(String name) throws Exception {
        return Server.text(
                primary,
                "SELECT variable_value FROM information_schema.global_status"
                        + " WHERE variable_name = 'rpl_semi_sync_master_" + name + "'");
    }

    /** As a user without administrative privileges. */
    private JdbcRecords open(JdbcOptions options) {
        return JdbcStore.records(Server.at(primary.replace("user=root", "user=app")), options);
    }

    @Test
    void aCommitThatNoReplicaHasAcknowledgedIsNotReportedAsWritten() throws Exception {
        try (JdbcRecords records = open(OPTIONS.table("fallback"))) {
            String version = Answers.write(records, "keys/1", "replicated");
            Server.execute(primary, "SET GLOBAL rpl_semi_sync_master_timeout = 100");

            replicaFiles.whileFrozen(() -> {
                CompletableFuture<Optional<String>> write = records.compareAndSet("keys/1", version, "alone", "");

                assertThat(Answers.failureOf(write)).contains("fallen back to asynchronous");
                return assertThat(Answers.failureOf(records.read("keys/1"))).contains("fallen back to asynchronous");
            });
        }
    }

    /** With MariaDB's default, AFTER_COMMIT, other sessions see the row while its commit waits. */
    @Test
    void aKeyIsNotReadUntilAReplicaHasIt() throws Exception {
        JdbcOptions options = OPTIONS.table("phantom");
        try (JdbcRecords writer = open(options);
                JdbcRecords reader = open(options.timeout(Duration.ofSeconds(1)))) {
            String version = Answers.write(writer, "keys/1", "replicated");

            replicaFiles.whileFrozen(() -> {
                writer.compareAndSet("keys/1", version, "waits", "");
                eventually(
                        "the row is visible",
                        () -> Server.text(primary, "SELECT content FROM phantom WHERE name = 'keys/1'")
                                .equals("waits"));

                return eventually(
                        "a read waits, and not only its login",
                        () -> Answers.failureOf(reader.read("keys/1")),
                        failure -> failure.contains("has not answered"));
            });

            assertThat(Answers.get(writer.read("keys/1")).content()).isEqualTo("waits");
        }
    }

    @Test
    void aUserWhoMayOnlyReadNeedsNoBarrier() throws Exception {
        Server.execute(primary, "CREATE USER guest@localhost", "GRANT SELECT ON mandate.* TO guest@localhost");
        JdbcOptions options = OPTIONS.table("observed");
        try (JdbcRecords writer = open(options);
                JdbcRecords guest = JdbcStore.records(Server.at(primary.replace("user=root", "user=guest")), options)) {
            Answers.write(writer, "keys/1", "leader");

            assertThat(Answers.get(guest.read("keys/1")).content()).isEqualTo("leader");
        }
    }

    /** The replica runs each statement again, under its own {@code read_only}. */
    @Test
    void theReplicaHasEveryGuardedWrite() throws Exception {
        Server.execute(
                primary,
                "CREATE TABLE job (id INT PRIMARY KEY, runs INT, fence BIGINT, version BIGINT)",
                "INSERT INTO job VALUES (1, 0, 0, 0)");
        Term term = StoppedTerm.of("jobs", "candidate", 7, new TermOrigin(7, TermOrigin.writer(1, 7), 1, List.of()));
        JdbcGuard guard = JdbcGuard.on(Server.at(primary)).resource("jobs").build();
        guard.createTables();
        JdbcRow row = JdbcRow.of("job").token("fence").version("version").key("id", 1);
        for (int run = 1; run <= 3; run++) {
            Map<String, Integer> values = Map.of("runs", run);
            guard.once(term, "run-" + run, connection -> String.valueOf(row.update(term, connection, values)));
        }
        String position = Server.text(primary, "SELECT @@gtid_binlog_pos");
        eventually(
                "the replica has applied its relay log",
                () -> Server.text(replica, "SELECT @@gtid_slave_pos").equals(position));

        String contents = "SELECT CONCAT_WS(' ', (SELECT CONCAT(runs, '/', fence) FROM job), COUNT(*),"
                + " (SELECT GROUP_CONCAT(version ORDER BY resource) FROM mandate_fence)) FROM mandate_operation";
        assertThat(Server.text(replica, contents)).startsWith("3/7 3 ").isEqualTo(Server.text(primary, contents));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void tokensGoOnGrowingOnThePromotedReplica() throws Exception {
        lead(primary);
        long last = lead(primary);
        String position = Server.text(primary, "SELECT @@gtid_binlog_pos");
        primaryFiles.kill();
        eventually(
                "the replica has applied its relay log",
                () -> Server.text(replica, "SELECT @@gtid_slave_pos").equals(position));
        Server.execute(replica, "STOP SLAVE", "SET GLOBAL read_only = OFF");

        assertThat(lead(replica)).isGreaterThan(last);
    }

    private static long lead(String url) throws Exception {
        try (LeaseStore store = JdbcStore.on(Server.at(url), OPTIONS);
                Election election = Election.on(store).name("billing").join()) {
            return election.whileLeading(term -> term.token());
        }
    }
}
