package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.LockHandle;
import io.mandate.election.Term;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcRow;
import io.mandate.testkit.GuardConformance;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.StoppedTerm;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The guards' suite, and each further statement of {@link JdbcGuard}, on one kind of database. */
abstract class DialectGuardConformance extends GuardConformance<Connection> {
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    final String ledger = "ledger_" + NUMBERS.incrementAndGet();

    /** The same throughout a test. */
    abstract DataSource database();

    /** The columns {@code place} as the key, {@code entry}, {@code fence} and {@code version}. */
    String ledgerColumns() {
        return "(place INT NOT NULL PRIMARY KEY, entry VARCHAR(100), fence INT, version INT)";
    }

    @BeforeEach
    void createTables() throws SQLException {
        try (Connection connection = database().getConnection()) {
            Queries.execute(connection, "CREATE TABLE " + ledger + " " + ledgerColumns());
        }
        open().createTables();
    }

    /** The guard ends transactions only on PostgreSQL, MySQL and MariaDB. */
    @Override
    protected boolean overtakesFrozenWriter() {
        return false;
    }

    static Term term(long token) {
        return StoppedTerm.of("billing", "candidate", token);
    }

    @Override
    protected JdbcGuard open() {
        return JdbcGuard.on(database()).resource(ledger).build();
    }

    @Override
    protected void append(Connection connection, String entry) throws SQLException {
        insert(connection, NUMBERS.incrementAndGet(), entry);
    }

    private void insert(Connection connection, int place, String entry) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(
                "INSERT INTO " + ledger + " (place, entry, fence, version) VALUES (" + place + ", ?, 0, 0)")) {
            insert.setString(1, entry);
            insert.executeUpdate();
        }
    }

    @Override
    protected void provokeCaughtError(Connection connection) {
        assertThatThrownBy(() -> Queries.execute(connection, "INSERT INTO " + ledger + " (place) VALUES (NULL)"))
                .isInstanceOf(SQLException.class);
    }

    @Override
    protected List<String> entries() throws SQLException {
        try (Connection connection = database().getConnection()) {
            return Queries.rows(connection, "SELECT entry FROM " + ledger + " ORDER BY place").stream()
                    .map(row -> row.get(0))
                    .toList();
        }
    }

    @Test
    void anEmptyResultIsRememberedAndIdsThatDifferInCaseAreTwo() {
        assertThat(open().once(term(1), "a", connection -> "")).isEmpty();

        assertThat(open().once(term(1), "a", connection -> "again")).isEmpty();
        assertThat(open().once(term(1), "A", connection -> "another")).isEqualTo("another");
    }

    @Test
    void onlyResultsBeyondTheRetentionAreDeleted() {
        JdbcGuard guard = JdbcGuard.on(database())
                .resource(ledger)
                .retention(Duration.ofHours(1), 2)
                .build();
        for (String id : List.of("a", "b", "c")) {
            guard.once(term(1), id, connection -> "first");
        }

        assertThat(guard.once(term(1), "b", connection -> "second")).isEqualTo("first");
        assertThat(guard.once(term(1), "a", connection -> "second")).isEqualTo("second");
    }

    @Test
    void anOperationHasTheTrueTimeWhateverTheZoneOfTheServer() throws SQLException {
        open().once(term(1), "a", connection -> "");

        try (Connection connection = database().getConnection()) {
            assertRecordedNow(Queries.rows(connection, "SELECT * FROM mandate_operation").stream()
                    .filter(row -> row.get(0).equals(ledger))
                    .findAny()
                    .orElseThrow()
                    .get(4));
        }
    }

    /** The higher bits hold the retention. Two zones differ by a quarter of an hour at least. */
    static void assertRecordedNow(String recordedMillis) {
        assertThat(Instant.ofEpochMilli(Long.parseLong(recordedMillis) % (1L << 42)))
                .isCloseTo(Instant.now(), within(14, ChronoUnit.MINUTES));
    }

    @Test
    void aTransactionOfTheCallerIsFencedAndConfirmed() throws SQLException {
        try (Connection connection = database().getConnection()) {
            connection.setAutoCommit(false);
            FencedTransaction fenced = open().enter(term(2), connection);
            append(connection, "own");
            fenced.confirm();
            connection.commit();
        }

        assertThat(entries()).containsExactly("own");
        assertThatThrownBy(() -> open().fence(term(1))).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void anIdleResourceOfAKeyedLockLeavesNoRows() throws Exception {
        JdbcGuard guard = open();
        int rowsBefore = fences().size();
        try (InMemoryStore store = SimulatedStore.inMemory();
                DistributedLock lock = Election.on(store).name("order/7").lock();
                LockHandle handle = lock.acquire()) {
            guard.once(handle.term(), "ship", connection -> "first");
            guard.fence(handle.term());

            purgeEightDaysLater(guard);
            assertThat(fences()).contains(ledger);
            purgeEightDaysLater(guard);

            assertThat(fences()).hasSize(rowsBefore);
            assertThat(guard.once(handle.term(), "ship", connection -> "second"))
                    .isEqualTo("second");
        }
    }

    private List<String> fences() throws SQLException {
        try (Connection connection = database().getConnection()) {
            return Queries.rows(connection, "SELECT * FROM mandate_fence").stream()
                    .map(row -> row.get(0))
                    .filter(name -> !name.equals(" horizon"))
                    .toList();
        }
    }

    /** Moves the stored times of this resource back. Only time starts a purge, so this calls it by reflection. */
    private void purgeEightDaysLater(JdbcGuard guard) throws Exception {
        long millis = Duration.ofDays(8).toMillis();
        try (Connection connection = database().getConnection()) {
            String own = " FROM mandate_fence WHERE election = '" + ledger + "'";
            List<String> entry = Queries.rows(connection, "SELECT *" + own).get(0);
            long due = Long.parseLong(entry.get(0).substring(5, 19)) - millis;
            Queries.execute(connection, "DELETE" + own);
            String resource =
                    connection.getMetaData().getDatabaseProductName().equals("Oracle") ? "\"RESOURCE\"" : "resource";
            Queries.execute(
                    connection,
                    "INSERT INTO mandate_fence (" + resource + ", election, token, version) VALUES (' due 0" + due
                            + entry.get(0).substring(19) + "', '" + ledger + "', " + entry.get(2) + ", "
                            + entry.get(3) + ")");
            Queries.execute(
                    connection,
                    "UPDATE mandate_operation SET recorded_millis = recorded_millis - " + millis + " WHERE " + resource
                            + " = '" + ledger + "'");
        }
        Method purge = JdbcGuard.class.getDeclaredMethod("purge");
        purge.setAccessible(true);
        purge.invoke(guard);
    }

    @Test
    void aRowIsWrittenOrRefusedOrMissing() throws SQLException {
        JdbcRow row = JdbcRow.of(ledger).token("fence").version("version");
        try (Connection connection = database().getConnection()) {
            insert(connection, 1, "new");

            assertThat(row.key("place", 1).update(term(2), connection, Map.of("entry", "done")))
                    .isTrue();
            assertThat(row.key("place", 2).update(term(2), connection, Map.of("entry", "none")))
                    .isFalse();
            assertThatThrownBy(() -> row.key("place", 1).update(term(1), connection, Map.of("entry", "late")))
                    .isInstanceOf(StaleTokenException.class);
        }
        assertThat(entries()).containsExactly("done");
    }
}
