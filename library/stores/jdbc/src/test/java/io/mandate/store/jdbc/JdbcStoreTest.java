package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Election;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users and their data sources do to a store, on H2. */
class JdbcStoreTest {
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(30));

    private final JdbcDataSource database = new JdbcDataSource();

    @BeforeEach
    void createDatabase() {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    private void execute(String... texts) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : texts) {
                statement.execute(sql);
            }
        }
    }

    private static void assertWorks(LeaseStore store) throws Exception {
        String key = "works/" + UUID.randomUUID();
        assertThat(Answers.get(store.compareAndSet(key, 0, "v", 0))).isInstanceOf(CasResult.Written.class);
        assertThat(Answers.get(store.read(key))).isPresent();
    }

    private static void assertWorks(DataSource dataSource, JdbcOptions options) throws Exception {
        try (LeaseStore store = JdbcStore.on(dataSource, options)) {
            assertWorks(store);
        }
    }

    private static String failureOf(LeaseStore store) throws Exception {
        return Answers.failureOf(store.read("any/key"));
    }

    @Test
    void theShortestTtlIsHalfASecond() throws Exception {
        try (LeaseStore store = JdbcStore.on(database, OPTIONS)) {
            assertThat(Answers.get(store.grant(500)).ttlMillis()).isEqualTo(500);
            assertThat(store.guarantees().ttlMillisMin()).isEqualTo(500);
        }
    }

    @Test
    void anElectionNeedsADataSourceAndNothingElse() throws Exception {
        try (LeaseStore store = JdbcStore.on(database);
                Election election =
                        Election.on(store).name("billing").candidate("host-7").join()) {
            long token = election.whileLeading(term -> term.token());
            assertThat(token).isEqualTo(1);
        }
    }

    /** Each connection fails in another way; the store goes on. */
    @Test
    void failuresOfADataSourceFailARequestAndNotTheStore() throws Exception {
        Connection closed = database.getConnection();
        closed.close();
        Deque<DataSource> calls = new ArrayDeque<>();
        calls.add(Fake.source(() -> {
            throw new SQLTransientConnectionException("Connection refused");
        }));
        calls.add(Fake.source(() -> {
            throw new IllegalStateException("HikariDataSource has been closed");
        }));
        calls.add(Fake.source(() -> null));
        // Last, because a connection that is given back may start a second worker for the next request.
        calls.add(Fake.source(() -> closed));
        DataSource unreliable = Fake.source(() -> (calls.isEmpty() ? database : calls.remove()).getConnection());

        try (LeaseStore store = JdbcStore.on(unreliable, OPTIONS)) {
            assertThat(calls).as("nothing connects before the first request").hasSize(4);
            assertThat(failureOf(store)).contains("database table mandate", "Connection refused");
            assertThat(failureOf(store)).contains("database table mandate", "has been closed");
            assertThat(failureOf(store)).contains("database table mandate", "null");
            assertThat(failureOf(store)).contains("database table mandate", "already closed");
            assertWorks(store);
        }
    }

    @Test
    void aPoolOfOneConnectionIsEnough() throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(database);
            pool.setMaximumPoolSize(1);
            assertWorks(pool, OPTIONS);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ops.mandate", "ops.\"My \"\"Table\"\"\"", "mandate.public.elections"})
    void aTableMayHaveASchemaAndQuotes(String table) throws Exception {
        database.setURL("jdbc:h2:mem:mandate;DB_CLOSE_DELAY=-1;INIT=CREATE SCHEMA IF NOT EXISTS ops");

        assertWorks(database, OPTIONS.table(table));
        execute("SELECT name, summary FROM " + table);
    }

    @Test
    void aTableOfAnotherProgramIsNotTouched() throws Exception {
        execute("CREATE TABLE mandate (id INT PRIMARY KEY, signed DATE)");

        try (LeaseStore store = JdbcStore.on(database, OPTIONS)) {
            assertThat(failureOf(store)).contains("table mandate", "other programs", "CREATE TABLE mandate (name ");
        }
        execute("INSERT INTO mandate VALUES (1, CURRENT_DATE)");
    }

    @Test
    void aDeletedRecordDoesNotGetAnEarlierVersionAgain() throws Exception {
        try (JdbcRecords records = JdbcStore.records(database, OPTIONS)) {
            String first = create(records);
            execute("DELETE FROM mandate");
            String second = create(records);

            assertThat(records.compareAndSet("keys/1", first, "late", "").get()).isEmpty();
            assertThat(records.compareAndSet("keys/1", second, "next", "").get())
                    .isPresent();
        }
    }

    private static String create(JdbcRecords records) throws Exception {
        return records.compareAndSet("keys/1", records.read("keys/1").get().version(), "the same", "")
                .get()
                .orElseThrow();
    }

    @Test
    void asynchronousReplicationIsRefusedWhereItsLossesAreNotNoticed() throws Exception {
        try (LeaseStore store = JdbcStore.on(database, OPTIONS.replication(Replication.ASYNCHRONOUS))) {
            assertThat(failureOf(store)).contains("H2", "fencing token", "synchronously");
        }
    }

    /** The store's threads are not the caller's, so neither are its transactions, nor its interruptions. */
    @Test
    void aStoreNeverJoinsTheTransactionOfItsCaller() throws Exception {
        Thread caller = Thread.currentThread();
        try (Connection callers = database.getConnection()) {
            callers.setAutoCommit(false);
            DataSource transactional =
                    Fake.source(() -> Thread.currentThread() == caller ? callers : database.getConnection());
            try (LeaseStore store = JdbcStore.on(transactional, OPTIONS)) {
                CompletableFuture<CasResult> written =
                        store.compareAndSet("works/k", 0, "v", 0).toCompletableFuture();
                callers.rollback();
                assertThat(Answers.get(written)).isInstanceOf(CasResult.Written.class);
                assertThat(callers.isClosed()).isFalse();
                assertThat(Answers.get(store.read("works/k"))).isPresent();
            }
        }
    }
}
