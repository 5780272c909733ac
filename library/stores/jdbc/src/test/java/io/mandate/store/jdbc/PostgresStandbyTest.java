package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Watch;
import io.mandate.fixtures.PostgresReplicas;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** A store between a primary and its standby. */
@Tag("servers")
class PostgresStandbyTest {
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(30));

    @SuppressWarnings("NullAway.Init") // JUnit calls start() first.
    private PostgresReplicas servers;

    @BeforeEach
    void start() throws Exception {
        servers = new PostgresReplicas();
    }

    @AfterEach
    void stop() throws Exception {
        servers.end();
    }

    private static long create(DataSource dataSource, JdbcOptions options) throws Exception {
        try (LeaseStore store = JdbcStore.on(dataSource, options)) {
            CasResult created =
                    store.compareAndSet("e/k", 0, "v", 0).toCompletableFuture().get();
            return ((CasResult.Written) created).entry().creation();
        }
    }

    @Test
    void aStandbyIsRefusedUntilItIsThePrimary() throws Exception {
        try (JdbcRecords records = JdbcStore.records(servers.standby(), OPTIONS)) {
            assertThat(Answers.failureOf(records.read("keys/1"))).contains("is a standby");

            servers.failOver();

            assertThat(records.read("keys/1").get().isAbsent()).isTrue();
        }
    }

    /** Its holder polls other records only. */
    @Test
    void aWatchReportsAFailoverSinceItMayHaveLostTheRecord() throws Exception {
        AtomicInteger changed = new AtomicInteger();
        DataSource present = Fake.source(() -> servers.primary().getConnection());
        try (JdbcRecords records = JdbcStore.records(present, OPTIONS);
                Watch watch = records.watch("keys/1", changed::incrementAndGet)) {
            Answers.get(records.read("lease/1"));
            Answers.get(records.read("lease/1"));
            assertThat(changed).hasValue(1);

            servers.failOver();
            Answers.get(records.read("lease/1"));

            assertThat(changed).hasValue(2);
            assertThat(watch).isNotNull();
        }
    }

    /** The counter-proof of {@link PostgresFailoverTest}: this user may not ask for the timeline. */
    @Test
    void withoutTimelinesALaterKeyHasTheCreationOfALostOne() throws Exception {
        PostgresReplicas.execute(
                servers.primary(),
                "CREATE ROLE app LOGIN",
                "GRANT CREATE ON SCHEMA public TO app",
                "REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn() FROM PUBLIC");
        servers.cutOffStandby();
        JdbcOptions wronglyDeclared = OPTIONS.replication(Replication.SYNCHRONOUS);
        long lost = create(asApp(servers.primary()), wronglyDeclared);
        servers.failOver();

        assertThat(create(asApp(servers.primary()), wronglyDeclared)).isEqualTo(lost);
    }

    @Test
    void withoutTimelinesACommitWaitsForTheSynchronousStandbyWhateverTheSessionSays() throws Exception {
        PostgresReplicas.execute(
                servers.primary(),
                "CREATE ROLE app LOGIN",
                "ALTER ROLE app SET synchronous_commit = local",
                "GRANT CREATE ON SCHEMA public TO app",
                "REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn() FROM PUBLIC");
        JdbcOptions declared = OPTIONS.replication(Replication.SYNCHRONOUS);
        try (JdbcRecords records = JdbcStore.records(asApp(servers.primary()), declared)) {
            Answers.write(records, "keys/1", "replicated");
            servers.cutOffStandby();
            PostgresReplicas.execute(
                    servers.primary(), "ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()");

            eventually("a commit waits", () -> {
                records.read("lease/1")
                        .thenCompose(found -> records.compareAndSet("lease/1", found.version(), "x", ""));
                return PostgresReplicas.count(servers.primary(), "pg_stat_activity WHERE wait_event = 'SyncRep'") > 0;
            });
        }
    }

    /** A cancelled wait for the standby leaves a commit that all can read, and that a failover loses. */
    @Test
    void whatASynchronousStandbyLacksIsNeitherAcknowledgedNorRead() throws Exception {
        JdbcOptions declared = OPTIONS.replication(Replication.SYNCHRONOUS);
        DataSource present = Fake.source(() -> servers.primary().getConnection());
        try (JdbcRecords writer = JdbcStore.records(present, declared);
                JdbcRecords other = JdbcStore.records(present, declared)) {
            PostgresReplicas.execute(
                    servers.primary(), "ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()");
            eventually(
                    "the standby is synchronous",
                    () -> PostgresReplicas.count(servers.primary(), "pg_stat_replication WHERE sync_state = 'sync'")
                            == 1);
            String version = Answers.write(writer, "keys/1", "replicated");
            assertThat(Answers.get(other.read("keys/1")).content()).isEqualTo("replicated");
            servers.cutOffStandby();

            CompletableFuture<Optional<String>> claim = writer.compareAndSet("keys/1", version, "claimed", "");
            assertThat(failureWhenCancelled(claim)).contains("may not be on a synchronous standby");
            assertThat(PostgresReplicas.count(servers.primary(), "mandate WHERE content = 'claimed'"))
                    .isOne();
            assertThat(failureWhenCancelled(writer.read("keys/1"))).contains("synchronous standby");
            assertThat(failureWhenCancelled(other.read("keys/1"))).contains("synchronous standby");
            try (JdbcRecords impatient = JdbcStore.records(present, declared.timeout(Duration.ofSeconds(1)))) {
                assertThat(Answers.failureOf(impatient.read("keys/1"))).contains("1000 ms");
            }

            servers.failOver();
            assertThat(Answers.get(other.read("keys/1")).content()).isEqualTo("replicated");
        }
    }

    private String failureWhenCancelled(CompletableFuture<?> request) throws Exception {
        eventually("the request has ended", () -> {
            PostgresReplicas.execute(
                    servers.primary(),
                    "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
            return request.isDone();
        });
        return Answers.failureOf(request);
    }

    private static DataSource asApp(DataSource dataSource) {
        ((PGSimpleDataSource) dataSource).setUser("app");
        return dataSource;
    }

    @Test
    void whatIsAcknowledgedSurvivesACrashEvenWithoutSynchronousCommits() throws Exception {
        PostgresReplicas.execute(
                servers.primary(),
                "ALTER SYSTEM SET synchronous_commit = off",
                "ALTER SYSTEM SET wal_writer_delay = '10s'",
                "SELECT pg_reload_conf()",
                "CREATE TABLE other (n INT)");
        create(servers.primary(), OPTIONS);
        PostgresReplicas.execute(servers.primary(), "INSERT INTO other VALUES (1)");

        servers.crashPrimary();

        assertThat(PostgresReplicas.count(servers.primary(), "mandate WHERE summary = '' AND name LIKE 'keys/%'"))
                .isEqualTo(1);
        assertThat(PostgresReplicas.count(servers.primary(), "other"))
                .as("rows of an ordinary commit")
                .isZero();
    }
}
