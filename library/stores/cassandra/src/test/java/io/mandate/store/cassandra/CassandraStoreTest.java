package io.mandate.store.cassandra;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.StoreProcess;
import io.mandate.testkit.internal.LossyProxy;
import io.mandate.testkit.internal.tools.Answers;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("servers")
@Execution(ExecutionMode.SAME_THREAD) // One of the tests freezes the server.
class CassandraStoreTest {
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(60);

    private static final Cluster CLUSTER = Cluster.shared();

    @AutoClose
    private static final CqlSession ADMINISTRATOR = CLUSTER.administrator();

    @BeforeAll
    static void createOthers() {
        Cluster.define(
                ADMINISTRATOR,
                "CREATE KEYSPACE other WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        Cluster.define(ADMINISTRATOR, "CREATE ROLE reader WITH LOGIN = true AND PASSWORD = 'secret'");
        Cluster.define(ADMINISTRATOR, "GRANT SELECT ON KEYSPACE app TO reader");
    }

    private static CassandraOptions options(String keyspace) {
        return CassandraOptions.of(keyspace).withTimeout(Duration.ofSeconds(10));
    }

    private static CasStore asAdministrator(CassandraOptions options) {
        return new CassandraRecords(SessionSource.of(ADMINISTRATOR), options);
    }

    private static CasStore connect(InetSocketAddress node, String user) {
        return new CassandraRecords(
                new OwnSession(List.of(node), Map.of(OwnSession.USER, user, OwnSession.PASSWORD, "secret")),
                options("app"));
    }

    private static String failure(CompletionStage<?> request) {
        return String.valueOf(
                assertThatThrownBy(() -> request.toCompletableFuture().join())
                        .cause()
                        .isInstanceOf(StoreException.class)
                        .actual()
                        .getMessage());
    }

    @Test
    void aMissingKeyspaceIsNamedWithTheStatementThatCreatesIt() {
        try (CasStore store = asAdministrator(options("Missing"))) {
            assertThat(failure(store.read("keys/1")))
                    .isEqualTo("there is no Cassandra keyspace Missing: run 'CREATE KEYSPACE \"Missing\" WITH"
                            + " replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}', or with 1"
                            + " instead of 3 if there is a single node");
        }
    }

    @Test
    void theStatementInTheMessageCreatesTheMissingTable() {
        try (CasStore store = asAdministrator(options("other"))) {
            String message = failure(store.read("keys/1"));
            assertThat(message)
                    .isEqualTo(
                            "Cassandra keyspace other needs a table as 'CREATE TABLE other.mandate (name text PRIMARY"
                                    + " KEY, version uuid, content text, summary text)' creates it: table mandate does"
                                    + " not exist");

            Cluster.define(ADMINISTRATOR, message.replaceAll(".*'(.*)'.*", "$1"));

            assertThat(store.read("keys/1").toCompletableFuture().join().isAbsent())
                    .isTrue();
        }
    }

    @Test
    void aMissingRightIsNamedWithTheStatementsThatGrantIt() {
        try (CasStore store = connect(CLUSTER.addresses().get(0), "reader")) {
            assertThat(failure(store.compareAndSet("test/1", "", "content", "a test")))
                    .isEqualTo("Cassandra keyspace app did not write a record: User reader has no MODIFY permission on"
                            + " <table app.mandate> or any of its parents; run 'GRANT SELECT ON app.mandate TO reader'"
                            + " and 'GRANT MODIFY ON app.mandate TO reader'");
        }
    }

    @Test
    void aWrongPasswordIsNamed() {
        try (CasStore store = connect(CLUSTER.addresses().get(0), "nobody")) {
            assertThat(failure(store.read("keys/1")))
                    .contains("did not read a record: Authentication error", "correct the user and the password");
        }
    }

    @Test
    void aNodeThatCannotBeReachedIsNamed() throws Exception {
        InetSocketAddress nobody = InetSocketAddress.createUnresolved("127.0.0.1", StoreProcess.freePort());
        try (CasStore store = connect(nobody, "app")) {
            assertThat(failure(store.read("keys/1")))
                    .contains("did not read a record: no session with the node at 127.0.0.1/<unresolved>:"
                            + nobody.getPort());
        }
    }

    /** With one node, requests without a consensus would give the same results. */
    @ParameterizedTest
    @CsvSource({"false, SERIAL, QUORUM", "true, LOCAL_SERIAL, LOCAL_QUORUM"})
    void allRequestsTakePartInTheConsensus(
            boolean perDatacenter, DefaultConsistencyLevel consensus, DefaultConsistencyLevel written) {
        CassandraOptions options = new CassandraOptions("app", perDatacenter, LONG_TIMEOUT, false);
        RecordTable table =
                RecordTable.open(ADMINISTRATOR, options).toCompletableFuture().join();

        assertThat(table.select().bind().getConsistencyLevel()).isEqualTo(consensus);
        assertThat(table.update().bind().getSerialConsistencyLevel()).isEqualTo(consensus);
        assertThat(table.update().bind().getConsistencyLevel()).isEqualTo(written);
        assertThat(table.update().bind().isIdempotent()).isFalse();
    }

    @Test
    void aRowOfSomebodyElseIsNotRead() {
        ADMINISTRATOR.execute("INSERT INTO app.mandate (name, summary) VALUES ('foreign/1', 'mine')");

        try (CasStore store = asAdministrator(options("app"))) {
            assertThat(failure(store.read("foreign/1")))
                    .isEqualTo("row foreign/1 of app.mandate was not written by Mandate: delete it, and let no other"
                            + " program write to this table");
        }
    }

    @Test
    void aDatacenterHasRecordsOfItsOwn() {
        try (CasStore one = asAdministrator(options("app").withLeaderPerDatacenter());
                CasStore all = asAdministrator(options("app"))) {
            assertThat(one.compareAndSet("test/2", "", "content", "a test")
                            .toCompletableFuture()
                            .join())
                    .isPresent();

            assertThat(one.read("test/2").toCompletableFuture().join().content())
                    .isEqualTo("content");
            assertThat(all.read("test/2").toCompletableFuture().join().isAbsent())
                    .isTrue();
            assertThat(all.read("datacenter1/test/2")
                            .toCompletableFuture()
                            .join()
                            .content())
                    .isEqualTo("content");
        }
    }

    @Test
    void anElectionGoesOnAfterTheClusterWasFrozen() throws Exception {
        StoreProcess node = CLUSTER.node(0);
        try (LeaseStore store = CLUSTER.open();
                Election election = Election.on(store)
                        .name("frozen")
                        .ttl(Duration.ofSeconds(2))
                        .join()) {
            Leadership first = election.lead().get(LONG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            node.freeze();
            try {
                first.term().ended().get(LONG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } finally {
                node.thaw();
            }
            first.close();
            try (Leadership second = election.lead().get(LONG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                assertThat(second.term().token()).isGreaterThan(first.term().token());
            }
        }
    }

    @Test
    void theSessionOfTheApplicationStaysOpen() {
        CassandraStore.on(ADMINISTRATOR, CassandraOptions.of("app")).close();

        assertThat(ADMINISTRATOR.isClosed()).isFalse();
    }

    @Test
    void aClosedStoreLeavesNoThread() {
        List<Thread> before = threads();
        CasStore store = connect(CLUSTER.addresses().get(0), "app");
        store.read("keys/1").toCompletableFuture().join();
        assertThat(threads()).hasSizeGreaterThan(before.size());

        store.close();

        eventually("all threads have ended", () -> {
            List<Thread> left = threads();
            left.removeAll(before);
            return left.isEmpty();
        });
    }

    /** Those of the driver's sessions have names such as "s0-io-0". */
    private static List<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("s[0-9]+-.*|mandate-cassandra.*"))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    @Test
    void aKeyspaceOrATableThatWouldForgetRecordsIsRefusedUntilTheStatementsInTheMessagesHaveRun() {
        Cluster.define(
                ADMINISTRATOR,
                "CREATE KEYSPACE forgetful WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"
                        + " AND durable_writes = false");
        Cluster.define(
                ADMINISTRATOR,
                "CREATE TABLE forgetful.mandate (name text PRIMARY KEY, version uuid, content text, summary text)"
                        + " WITH default_time_to_live = 60");
        try (CasStore store = asAdministrator(options("forgetful"))) {
            for (String setting : List.of("durable_writes = false", "default_time_to_live = 60")) {
                String message = failure(store.read("keys/1"));
                assertThat(message).contains(setting);
                Cluster.define(ADMINISTRATOR, message.replaceAll(".*'(.*)'.*", "$1"));
            }
            assertThat(store.read("keys/1").toCompletableFuture().join().isAbsent())
                    .isTrue();
        }
    }

    @Test
    void commitsThatAreNotSyncedAreToldAndSoIsARoleThatCannotSeeThat() {
        Cluster.define(ADMINISTRATOR, "CREATE ROLE auditor WITH LOGIN = true AND PASSWORD = 'secret'");
        Cluster.define(ADMINISTRATOR, "GRANT SELECT ON app.mandate TO auditor");
        Cluster.define(ADMINISTRATOR, "GRANT SELECT ON system_views.settings TO auditor");

        assertThat(warningsFor("auditor"))
                .anyMatch(line -> line.matches("store-may-lose-writes .*node=.*commitlog_sync: periodic.*"));
        assertThat(warningsFor("reader"))
                .anyMatch(line -> line.matches("store-settings-unchecked .*GRANT SELECT ON system_views.settings.*"));
    }

    private static List<String> warningsFor(String user) {
        try (SettingsLog log = new SettingsLog();
                CasStore store = connect(CLUSTER.addresses().get(0), user)) {
            Answers.await(() -> store.read("keys/1"));
            return log.lines;
        }
    }

    @Test
    void aStoreOutlivesThePasswordInItsFile(@TempDir Path directory) throws Exception {
        Cluster.define(ADMINISTRATOR, "CREATE ROLE rotated WITH LOGIN = true AND PASSWORD = 'first'");
        Cluster.define(ADMINISTRATOR, "GRANT SELECT ON app.mandate TO rotated");
        Path file = directory.resolve("password");
        Map<String, String> login = Map.of(OwnSession.USER, "rotated", OwnSession.PASSWORD_FILE, file.toString());
        try (LossyProxy relay = new LossyProxy(CLUSTER.addresses().get(0), 0);
                CasStore store =
                        new CassandraRecords(new OwnSession(List.of(relay.address()), login), options("app"))) {
            assertThat(failure(store.read("keys/1"))).contains(file + " cannot be read");
            Files.writeString(file, "first\n");
            Answers.await(() -> store.read("keys/1"));

            eventually("Cassandra allows another change", () -> changePassword("rotated", "second"));
            eventually("the first password is refused", () -> isRefused("rotated", "first"));
            assertThat(store.read("keys/1")).succeedsWithin(LONG_TIMEOUT);

            Files.writeString(file, "second\n");
            relay.silenceConnections();
            Answers.await(() -> store.read("keys/1"));
        }
    }

    private static boolean changePassword(String role, String password) {
        try {
            Cluster.define(ADMINISTRATOR, "ALTER ROLE " + role + " WITH PASSWORD = '" + password + "'");
            return true;
        } catch (DriverException tooSoon) {
            return false;
        }
    }

    private static boolean isRefused(String role, String password) {
        try (OwnSession session =
                new OwnSession(CLUSTER.addresses(), Map.of(OwnSession.USER, role, OwnSession.PASSWORD, password))) {
            return session.open()
                    .handle((open, failure) -> String.valueOf(failure).contains("Authentication"))
                    .join();
        }
    }

    @Test
    void noLimitOfTheDriverIsShorterThanALongTimeout() {
        Map<String, String> login = Map.of(OwnSession.USER, "app", OwnSession.PASSWORD, "secret");
        try (OwnSession own = new OwnSession(CLUSTER.addresses(), login, LONG_TIMEOUT)) {
            RecordTable table = own.open()
                    .thenCompose(
                            session -> RecordTable.open(session, options("app").withTimeout(LONG_TIMEOUT)))
                    .join();
            DriverExecutionProfile profile =
                    Objects.requireNonNull(table.select().bind().getExecutionProfile());

            assertThat(List.of(
                            DefaultDriverOption.REQUEST_TIMEOUT,
                            DefaultDriverOption.HEARTBEAT_TIMEOUT,
                            DefaultDriverOption.CONNECTION_CONNECT_TIMEOUT,
                            DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT))
                    .allMatch(limit -> profile.getDuration(limit).equals(LONG_TIMEOUT));
        }
    }

    @Test
    void aVariantOfPaxosWithoutLinearizableReadsIsRefused() {
        assertThatThrownBy(() -> Durability.requireSafe(
                        options("app"), Map.of("paxos_variant", "v2_without_linearizable_reads")))
                .hasMessageContainingAll("paxos_variant: v2_without_linearizable_reads", "set it to v2");
    }
}
