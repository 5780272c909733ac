package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.CasStore;
import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("integration")
@Timeout(120)
class KeptConnectionTest implements CasStore.ConnectionListener {
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.table("kept").timeout(Duration.ofSeconds(30));
    private static final long TTL_MILLIS = 3_600_000;
    private static final String HOLDERS = " FROM pg_locks WHERE locktype = 'advisory' AND mode = 'ExclusiveLock'";

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Override
    public void opened(String name) {
        events.add(name);
    }

    @Override
    public void lost() {
        events.add("lost");
    }

    @Override
    public void unsupported(String reason) {
        events.add(reason);
    }

    private static JdbcRecords open(String url) {
        return JdbcStore.records(Server.at(url), OPTIONS);
    }

    private static boolean isClosed(JdbcRecords records, String name) throws Exception {
        return records.closedAmong(Set.of(name)).get().contains(name);
    }

    @Test
    void aClosedConnectionIsReportedAndReplacedAlsoForAUserWithoutPrivileges() throws Exception {
        String url = Server.POSTGRESQL.url();
        Server.execute(url, "CREATE ROLE keeper LOGIN");
        try (JdbcRecords records = open(url.replace("user=postgres", "user=keeper"))) {
            LeaseBinding kept = records.keepConnection(TTL_MILLIS, this);
            String first = events.take();
            assertThat(isClosed(records, first)).isFalse();

            Server.execute(url, "SELECT pg_terminate_backend(pid)" + HOLDERS);
            assertThat(events.take()).isEqualTo("lost");
            String second = events.take();
            eventually("the first is closed", () -> isClosed(records, first));
            assertThat(records.closedAmong(Set.of(first, second)).get()).containsExactly(first);

            kept.close();
            eventually("the second is closed", () -> isClosed(records, second));
        }
    }

    @Test
    @Tag("servers")
    void theServerDoesNotCloseItForBeingIdle() throws Exception {
        String url = Server.POSTGRESQL.url();
        try (JdbcRecords records = open(url + "&options=-c%20idle_session_timeout=2s");
                JdbcRecords other = open(url)) {
            records.keepConnection(TTL_MILLIS, this);
            String name = events.take();
            try (Connection later = DriverManager.getConnection(url)) {
                Queries.execute(later, "SET idle_session_timeout = '2500ms'");
                assertThatThrownBy(() -> new PostgresDriver.Inbox(later).await(60_000))
                        .isInstanceOf(SQLException.class);
            }

            assertThat(isClosed(other, name)).isFalse();
        }
    }

    /** The postmaster stays, so its start time alone would not show the restart. */
    @Test
    @Tag("servers")
    void aConnectionThatHasEndedInACrashOfTheServerIsNotReported() throws Exception {
        try (EmbeddedPostgres server = Postgres.start();
                JdbcRecords records = open(server.getJdbcUrl("postgres", "postgres"))) {
            records.keepConnection(TTL_MILLIS, this);
            String before = events.take();

            long backend =
                    Long.parseLong(Server.text(server.getJdbcUrl("postgres", "postgres"), "SELECT pid" + HOLDERS));
            ProcessHandle.of(backend).orElseThrow().destroyForcibly();

            eventually("it has a connection again", events::take, event -> event.matches("\\d+@.*"));
            assertThat(isClosed(records, before)).isFalse();
        }
    }

    @Test
    @Tag("servers")
    void behindPgBouncerItTakesNoLockAndSaysWhy() throws Exception {
        try (JdbcRecords records = open(Server.PGBOUNCER.url())) {
            records.keepConnection(TTL_MILLIS, this);

            assertThat(events.take()).contains("PgBouncer");
        }
    }

    /** Other clients would get its lock at once, and end the lease of a living holder. */
    @Test
    @Tag("servers")
    void aConnectionToAnotherDatabaseThanTheStoresIsNotAnnounced() throws Exception {
        String url = Server.POSTGRESQL.url();
        Server.execute(url, "CREATE DATABASE elsewhere");
        JdbcOptions options = OPTIONS.notifications(Server.at(url.replace("/postgres?", "/elsewhere?")));
        try (JdbcRecords records = JdbcStore.records(Server.at(url), options)) {
            records.keepConnection(TTL_MILLIS, this);

            assertThat(events.take()).contains("another database or server");
        }
    }

    @Test
    @Tag("servers")
    void itFollowsTheStoreToAnotherServer() throws Exception {
        String url = Server.POSTGRESQL.url();
        Server.execute(url, "CREATE DATABASE moved");
        AtomicReference<String> present = new AtomicReference<>(url);
        try (JdbcRecords records =
                JdbcStore.records(Fake.source(() -> DriverManager.getConnection(present.get())), OPTIONS)) {
            records.keepConnection(TTL_MILLIS, this);
            events.take();

            present.set(url.replace("/postgres?", "/moved?"));

            assertThat(events.take()).isEqualTo("lost");
            assertThat(isClosed(records, events.take())).isFalse();
        }
    }

    @Test
    void onAnotherDatabaseItSaysWhy() throws Exception {
        try (JdbcRecords records = open(Server.H2.url())) {
            records.keepConnection(TTL_MILLIS, this);

            assertThat(events.take()).contains("only PostgreSQL");
        }
    }

    @Test
    void aWatchEndsTheLeaseOfAHolderThatIsGone() throws Exception {
        try (LeaseStore observer = JdbcStore.open(Server.POSTGRESQL.url(), OPTIONS)) {
            try (LeaseStore holder = JdbcStore.open(Server.POSTGRESQL.url(), OPTIONS)) {
                LeaseGrant lease =
                        holder.grant(TTL_MILLIS).toCompletableFuture().get();
                holder.compareAndSet("gone/key", 0, "", lease.leaseId())
                        .toCompletableFuture()
                        .get();
                holder.bindToConnection(lease, 50, new LeaseBinding.Listener() {
                    @Override
                    public void renewNow() {
                        holder.renew(lease.leaseId()).thenRun(() -> events.add("renewed"));
                    }

                    @Override
                    public void unsupported(String reason) {
                        events.add(reason);
                    }
                });
                assertThat(events.take()).isEqualTo("renewed");
                assertThat(observer.read("gone/key").toCompletableFuture().get())
                        .isPresent();
                observer.watch("gone/key", () -> {});
            }

            eventually(
                    "the key is gone",
                    () -> observer.read("gone/key").toCompletableFuture().get().isEmpty());
        }
    }
}
