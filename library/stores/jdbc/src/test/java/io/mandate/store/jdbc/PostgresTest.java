package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is special about PostgreSQL. */
@Tag("integration")
class PostgresTest {
    private static final JdbcOptions OPTIONS =
            JdbcOptions.DEFAULT.table("special").timeout(Duration.ofSeconds(30));

    private static JdbcRecords open(DataSource dataSource, JdbcOptions options) {
        return JdbcStore.records(dataSource, options);
    }

    private static Optional<String> write(JdbcRecords records, String name) throws Exception {
        return records.compareAndSet(name, records.read(name).get().version(), "content", "")
                .get();
    }

    private static long count(String rows) throws SQLException {
        try (Connection connection = Server.POSTGRESQL.pool().getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM " + rows)) {
            row.next();
            return row.getLong(1);
        }
    }

    /** Otherwise every retry would leave one more behind, until the server had no connections for anybody. */
    @Test
    void noSessionIsLeftThatWaitsForARow() throws Exception {
        JdbcOptions impatient = OPTIONS.timeout(Duration.ofMillis(50));
        try (JdbcRecords records = open(Server.POSTGRESQL.pool(), OPTIONS);
                JdbcRecords blocked = open(Server.POSTGRESQL.pool(), impatient);
                Connection other = DriverManager.getConnection(Server.POSTGRESQL.url());
                Statement statement = other.createStatement()) {
            String version = write(records, "keys/1").orElseThrow();
            other.setAutoCommit(false);
            statement.execute("UPDATE special SET summary = 'locked'");

            // On a busy machine an attempt can time out before it has a connection.
            eventually(
                    "a write meets the lock",
                    () -> Answers.failureOf(blocked.compareAndSet("keys/1", version, "late", ""))
                            .contains("locked"));

            eventually("no session waits", () -> count("pg_stat_activity WHERE wait_event_type = 'Lock'") == 0);
            assertThat(other.isClosed()).isFalse();
        }
    }

    /** A statement that ignores its timeout stands for a proxy that drops cancel requests. */
    @Test
    @Tag("servers")
    void aWaitForARowEndsWithoutACancelRequestAndLeavesNoSetting() throws Exception {
        String url = Server.POSTGRESQL.url();
        Server.execute(url, Dialect.POSTGRESQL.tableDefinition("uncancelled"));
        try (Connection real = DriverManager.getConnection(url + "&socketTimeout=20");
                Connection holder = DriverManager.getConnection(url)) {
            Connection deaf = Fake.connection(
                    (self, method, arguments) -> withoutTimeout(real.prepareStatement((String) arguments[0])));
            RecordSql sql =
                    new Discovery(OPTIONS.table("uncancelled"), null).of(real).sql();
            RecordTable table = new RecordTable(sql, Duration.ofSeconds(1), false);
            String absent = table.read(real, List.of("keys/1")).records().get(0).version();
            String first = table.write(real, new RecordTable.Write("keys/1", absent, "first", "", null))
                    .orElseThrow();
            assertThat(Queries.text(real, "SHOW lock_timeout")).isEqualTo("0");
            holder.setAutoCommit(false);
            Queries.execute(holder, "DELETE FROM uncancelled");

            for (String version : List.of(first, absent)) {
                assertThatThrownBy(() -> table.write(deaf, new RecordTable.Write("keys/1", version, "late", "", null)))
                        .hasMessageContaining("lock timeout");
            }
        }
    }

    private static PreparedStatement withoutTimeout(PreparedStatement real) {
        return Fake.of(
                PreparedStatement.class,
                (self, method, arguments) ->
                        method.getName().equals("setQueryTimeout") ? null : Fake.call(real, method, arguments));
    }

    @Test
    @Tag("servers")
    void aProxyThatDoesNotKnowPreparedStatementsIsFoundOut() throws Exception {
        String url = Server.PGBOUNCER.url().replace("&prepareThreshold=0", "");
        try (HikariDataSource pool = Server.pool(url);
                JdbcRecords records = open(pool, OPTIONS);
                Connection other = DriverManager.getConnection(Server.PGBOUNCER.url());
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            // The proxy reuses its latest session, so the store gets another while a transaction has that session. Each
            // round changes the session again, because the driver prepares a statement only at its fifth use.
            eventually("a statement meets another session", () -> {
                boolean foundOut = isFoundOut(records);
                statement.execute("SELECT 1");
                foundOut |= isFoundOut(records);
                other.commit();
                return foundOut;
            });
        }
    }

    private static boolean isFoundOut(JdbcRecords records) {
        List<CompletableFuture<VersionedRecord>> reads =
                Stream.generate(() -> records.read("keys/1")).limit(20).toList();
        return reads.stream()
                .map(read -> read.handle((found, failure) ->
                        failure != null && String.valueOf(failure.getMessage()).contains("prepareThreshold=0")))
                .anyMatch(CompletableFuture::join);
    }

    @Test
    void changesOfOthersAreHeard() throws Exception {
        JdbcOptions options = OPTIONS.notifications(Server.POSTGRESQL.pool());
        AtomicInteger changed = new AtomicInteger();
        AtomicInteger ofOtherRecord = new AtomicInteger();
        try (JdbcRecords one = open(Server.POSTGRESQL.pool(), options);
                JdbcRecords other = open(Server.POSTGRESQL.pool(), options);
                Watch watch = one.watch("keys/2", changed::incrementAndGet);
                Watch another = one.watch("keys/3", ofOtherRecord::incrementAndGet)) {
            eventually("the watch has begun", () -> changed.get() > 0 && ofOtherRecord.get() > 0);
            int before = ofOtherRecord.get();
            for (int i = 0; i < 3; i++) {
                int between = changed.get();
                assertThat(write(other, "keys/2")).isPresent();
                eventually("change " + i + " is heard", () -> changed.get() > between);
            }
            assertThat(ofOtherRecord).hasValue(before);
            assertThat(watch).isNotSameAs(another);
        }
    }

    @Test
    void aStoreThatIsOpenedByAddressHearsChangesToo() throws Exception {
        String url = Server.POSTGRESQL.url() + "&currentSchema=by_address";
        Server.execute(url, "CREATE SCHEMA by_address");
        ListeningSessions.createTable(url);
        AtomicInteger changed = new AtomicInteger();
        try (LeaseStore store = Stores.open(url);
                Watch watch = store.watch("heard/", changed::incrementAndGet)) {
            ListeningSessions.awaitOneOf(store, url);
            assertThat(watch).isNotNull();
        }
    }

    @Test
    @Tag("servers")
    void aLostConnectionForNotificationsIsReplaced() throws Exception {
        JdbcOptions options = OPTIONS.notifications(Server.POSTGRESQL.pool());
        AtomicInteger changed = new AtomicInteger();
        try (JdbcRecords records = open(Server.POSTGRESQL.pool(), options);
                Watch watch = records.watch("keys/4", changed::incrementAndGet)) {
            eventually("the watch has begun", () -> changed.get() > 0);
            int before = changed.get();

            assertThat(count("pg_stat_activity, pg_terminate_backend(pid) WHERE query LIKE 'LISTEN %'"))
                    .isPositive();

            eventually("the watch begins again", () -> changed.get() > before);
            assertThat(watch).isNotNull();
        }
    }
}
