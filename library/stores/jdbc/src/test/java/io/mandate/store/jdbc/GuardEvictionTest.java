package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import io.mandate.election.guard.jdbc.JdbcIsolation;
import io.mandate.election.internal.TermOrigin;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A successor ends the guarded transactions of its predecessors, and no others, as a user without privileges. */
@ParameterizedClass
@ValueSource(strings = {"PostgreSQL", "PgBouncer", "MariaDB", "MySQL"})
@Tag("servers")
@Timeout(180)
class GuardEvictionTest {
    private static final AtomicInteger NAMES = new AtomicInteger();

    /** Above 2^32, so that both halves of a token count. */
    private static final long MOVED = 5_000_000_000_000_000L;

    private final String name = "evicting_" + NAMES.incrementAndGet();
    private final Term old = term(1, 5);
    private final Term successor = term(1, 6);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Connection> connections = new ArrayList<>();
    private final Server server;
    private final boolean postgres;
    private final String url;

    GuardEvictionTest(String product) throws SQLException {
        server = switch (product) {
            case "PostgreSQL" -> Server.POSTGRESQL;
            case "PgBouncer" -> Server.PGBOUNCER;
            case "MariaDB" -> Server.MARIADB;
            default -> Server.MYSQL;
        };
        postgres = product.startsWith("P");
        createSchema(name);
        url = createUser(name);
        Server.execute(url, "CREATE TABLE " + name + ".ledger (entry INT PRIMARY KEY)");
        guard().createTables();
    }

    private void createSchema(String schema) throws SQLException {
        Server.execute(server.url(), "CREATE SCHEMA " + schema);
        if (postgres) {
            Server.execute(server.url(), "GRANT ALL ON SCHEMA " + schema + " TO PUBLIC");
        }
    }

    /** Returns the URL of a new user. PgBouncer logs all users in as the same one. */
    private String createUser(String user) throws SQLException {
        if (postgres) {
            Server.execute(server.url(), "CREATE ROLE " + user + " LOGIN");
        } else {
            Server.execute(
                    server.url(),
                    "CREATE USER " + user + "@localhost",
                    "GRANT SHOW VIEW ON mandate.* TO " + user + "@localhost",
                    "GRANT ALL ON `" + name + "%`.* TO " + user + "@localhost");
        }
        return server.url().replaceAll("user=\\w+", "user=" + user);
    }

    @AfterEach
    void close() throws SQLException {
        threads.shutdownNow();
        for (Connection connection : connections) {
            connection.abort(Runnable::run);
        }
    }

    private static Term term(int counter, long token) {
        TermOrigin origin = new TermOrigin(token, TermOrigin.writer(counter, token), 1, List.of());
        return StoppedTerm.of("billing", "candidate", token, origin);
    }

    private JdbcGuardBuilder builder(String login) {
        return JdbcGuard.on(Server.at(login)).resource("invoices").schema(name);
    }

    private JdbcGuard guard() {
        return builder(url).build();
    }

    private JdbcGuard impatient(String login) {
        return builder(login).lockTimeout(Duration.ofSeconds(1)).build();
    }

    private Connection begin() throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        connections.add(connection);
        connection.setAutoCommit(false);
        return connection;
    }

    private String append(Connection connection, int entry) throws SQLException {
        Queries.execute(connection, "INSERT INTO " + name + ".ledger VALUES (" + entry + ")");
        return "";
    }

    private List<String> entries() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return Queries.rows(connection, "SELECT entry FROM " + name + ".ledger ORDER BY entry").stream()
                    .map(row -> row.get(0))
                    .toList();
        }
    }

    /** Returns a transaction that holds the fence and has written the entry 1. */
    private Connection frozen(Term term) throws SQLException {
        Connection connection = begin();
        guard().fence(term, connection);
        append(connection, 1);
        return connection;
    }

    private void assertSuccessorWritesAlone(Connection frozen) throws SQLException {
        guard().update(successor, connection -> append(connection, 2));
        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        assertThat(entries()).containsExactly("2");
    }

    private static void assertWaits(JdbcGuard guard, Term term) {
        assertThatThrownBy(() -> guard.fence(term)).hasCauseInstanceOf(SQLTimeoutException.class);
    }

    /** Starts a call, and returns when so many sessions of this test run a statement that does not return. */
    private <T> Future<T> hanging(int sessions, Callable<T> call) {
        Future<T> running = threads.submit(call);
        String hanging = postgres
                ? "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type IN ('Lock', 'Timeout') AND query"
                : "SELECT count(*) FROM information_schema.processlist WHERE id <> CONNECTION_ID()"
                        + " AND info NOT LIKE 'SELECT election%' AND info";
        eventually(
                "hanging sessions",
                () -> Server.text(server.url(), hanging + " LIKE '%" + name + "%'"),
                String.valueOf(sessions)::equals);
        return running;
    }

    @Test
    void anIdleTransactionIsEndedAtEveryIsolation() throws SQLException {
        long token = 10;
        guard().fence(old);
        for (JdbcIsolation isolation : JdbcIsolation.values()) {
            Connection frozen = frozen(term(1, ++token));
            int entry = (int) ++token;

            builder(url).isolation(isolation).build().update(term(1, token), connection -> append(connection, entry));

            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        }
        assertThat(entries()).containsExactly("12", "14", "16");
    }

    /** Agroal refuses every rollback within a JTA transaction, also a rollback to a savepoint. */
    @Test
    void aSuccessorWhosePoolRefusesRollbacksEndsTheFrozenTransaction() throws SQLException {
        guard().fence(old);
        Connection frozen = frozen(old);
        Connection real = begin();
        Connection enlisted = Fake.before(real, (method, sql) -> {
            if (method.equals("rollback")) {
                throw new SQLException("Attempting to rollback while enlisted in a transaction");
            }
            return true;
        });

        guard().once(successor, enlisted, "bill", connection -> append(connection, 2));
        real.commit();

        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        assertThat(entries()).containsExactly("2");
    }

    @Test
    void theTransactionThatInsertsTheFenceIsEnded() throws SQLException {
        assertSuccessorWritesAlone(frozen(old));
    }

    @Test
    void twoTransactionsOfOneTermThatBothFindNoFenceBothWrite() throws Exception {
        Connection first = frozen(old);
        Connection second = begin();
        Future<String> waiting = hanging(1, () -> {
            guard().fence(old, second);
            return append(second, 2);
        });

        first.commit();
        waiting.get();
        second.commit();

        assertThat(entries()).containsExactly("1", "2");
    }

    @Test
    void aTransactionWithinAStatementIsEnded() throws SQLException {
        guard().fence(old);
        Connection frozen = frozen(old);
        String sleep = "SELECT " + (postgres ? "pg_sleep" : "SLEEP") + "(170) FROM " + name + ".ledger";
        Future<String> sleeping = hanging(1, () -> Queries.text(frozen, sleep));

        assertSuccessorWritesAlone(frozen);
        eventually("the end of the statement", sleeping::isDone);
    }

    @Test
    void aTransactionThatWaitsForALockIsEndedAndTheLocksHolderIsNot() throws SQLException {
        guard().fence(old);
        Connection bystander = begin();
        append(bystander, 9);
        Connection frozen = frozen(old);
        Future<String> waiting = hanging(1, () -> append(frozen, 9));

        assertSuccessorWritesAlone(frozen);

        assertThatThrownBy(waiting::get).hasCauseInstanceOf(SQLException.class);
        bystander.commit();
        assertThat(entries()).containsExactly("2", "9");
    }

    @Test
    void aSuccessorInItsOwnTransactionEndsAllThatQueueForTheRow() throws SQLException {
        guard().fence(old);
        Connection frozen = frozen(old);
        List<Future<FencedTransaction>> queue = new ArrayList<>();
        for (int sessions = 1; sessions <= 3; sessions++) {
            Connection queued = begin();
            queue.add(hanging(sessions, () -> guard().enter(old, queued)));
        }
        Connection own = begin();
        append(own, 2);

        guard().once(successor, own, "invoice 7", connection -> append(connection, 3));
        own.commit();

        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        assertThat(entries()).containsExactly("2", "3");
        eventually("the end of the queue", () -> queue.stream().allMatch(Future::isDone));
    }

    @Test
    void aRefusedTransactionThatHasKeptTheRowIsEnded() throws SQLException {
        guard().fence(old);
        JdbcGuard guard = guard();
        Connection first = begin();
        guard.fence(successor, first);
        Connection late = begin();
        Future<FencedTransaction> refused = hanging(1, () -> guard().enter(old, late));
        first.commit();
        assertThatThrownBy(refused::get).hasCauseInstanceOf(StaleTokenException.class);

        guard.update(successor, connection -> append(connection, 2));

        assertThat(entries()).containsExactly("2");
    }

    /** Both terms use one guard, as when a process succeeds itself. */
    @Test
    void thePredecessorLearnsThatItsTermIsOver() throws Exception {
        JdbcGuard shared = guard();
        shared.fence(old);
        CountDownLatch frozen = new CountDownLatch(1);
        CountDownLatch thawed = new CountDownLatch(1);
        Future<String> write = threads.submit(() -> shared.update(old, connection -> {
            frozen.countDown();
            thawed.await();
            return append(connection, 1);
        }));
        frozen.await();

        shared.update(successor, connection -> append(connection, 2));
        thawed.countDown();

        assertThatThrownBy(write::get).hasCauseInstanceOf(StaleTokenException.class);
        assertThat(entries()).containsExactly("2");
    }

    @Test
    void aPoolOfOneConnectionSuffices() throws SQLException {
        guard().fence(old);
        Connection frozen = frozen(old);
        try (HikariDataSource pool = Server.pool(url)) {
            pool.setMaximumPoolSize(1);
            JdbcGuard.on(pool).resource("invoices").schema(name).build().fence(successor);
        }
        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
    }

    @Test
    void aMovedAndRenamedElectionEndsItsPredecessor() throws SQLException {
        guard().fence(old);
        Connection frozen = frozen(old);
        TermOrigin moved = new TermOrigin(1, TermOrigin.writer(2, 1), MOVED, List.of("billing"));

        guard().fence(StoppedTerm.of("invoicing", "candidate", MOVED + 1, moved));

        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
    }

    @Test
    void sessionsThatHaveMovedOnOrGuardSomethingElseAreLeftAlone() throws SQLException {
        createSchema(name + "_other");
        JdbcGuard ofOtherSchema = builder(url).schema(name + "_other").build();
        ofOtherSchema.createTables();
        List<Connection> others = List.of(begin(), begin(), begin(), begin());
        guard().fence(old, others.get(0));
        others.get(0).commit();
        guard().fence(old, others.get(1));
        others.get(1).rollback();
        builder(url).resource("payments").build().fence(old, others.get(2));
        ofOtherSchema.fence(old, others.get(3));
        for (int i = 0; i < others.size(); i++) {
            append(others.get(i), 3 + i);
        }

        assertSuccessorWritesAlone(frozen(old));

        for (Connection other : others) {
            other.commit();
        }
        assertThat(entries()).containsExactly("2", "3", "4", "5", "6");
    }

    @Test
    void aTransactionThatHasUndoneItsFenceIsLeftAlone() throws SQLException {
        guard().fence(old);
        Connection undone = begin();
        Savepoint before = undone.setSavepoint();
        guard().fence(old, undone);
        undone.rollback(before);
        append(undone, 1);

        guard().update(successor, connection -> append(connection, 2));

        undone.commit();
        assertThat(entries()).containsExactly("1", "2");
    }

    @Test
    void neitherTheSameTermNorAnEarlierOneNorAStrayStoreEndsTheLeader() throws SQLException {
        guard().fence(term(1, 3));
        Connection leader = frozen(old);

        for (Term other : List.of(old, term(1, 4), term(2, 900), StoppedTerm.of("other", "candidate", 900))) {
            assertThatThrownBy(() -> impatient(url).fence(StoppedTerm.of(other)))
                    .isInstanceOf(GuardException.class);
        }

        leader.commit();
        assertThat(entries()).containsExactly("1");
    }

    @Test
    void aStrayStoreDoesNotEndTheFirstWriteOfAll() throws SQLException {
        Connection leader = frozen(old);

        assertWaits(impatient(url), term(2, 900));

        leader.commit();
        assertThat(entries()).containsExactly("1");
    }

    @Test
    void anotherUserWaitsAndSaysOnceWhichGrantIsMissing() throws SQLException {
        assumeTrue(server != Server.PGBOUNCER, "it has one user");
        String user = name + "_second";
        JdbcGuard other = impatient(createUser(user));
        if (postgres) {
            Server.execute(server.url(), "GRANT ALL ON ALL TABLES IN SCHEMA " + name + " TO " + user);
        }
        guard().fence(old);
        Connection frozen = frozen(old);
        Logger log = (Logger) LoggerFactory.getLogger("io.mandate.election.guard.jdbc.Eviction");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.setLevel(Level.WARN);
        log.addAppender(lines);
        try {
            assertWaits(other, successor);
            assertWaits(other, successor);
        } finally {
            log.detachAppender(lines);
            log.setLevel(null);
        }
        String right =
                postgres ? "pg_signal_backend" : server == Server.MYSQL ? "CONNECTION_ADMIN" : "CONNECTION ADMIN";
        assertThat(lines.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .contains(right);

        Server.execute(
                server.url(), "GRANT " + right + (postgres ? " TO " + user : " ON *.* TO " + user + "@localhost"));
        other.fence(successor);
        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
    }
}
