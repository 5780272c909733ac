package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.ServerContract.onOtherThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.conf.PropertyKey;
import com.mysql.cj.jdbc.JdbcConnection;
import example.jobs.Database;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.fixtures.FailoverUrl;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Drivers that open a new session, which has no mark, after a successor has ended the marked one. */
@Tag("servers")
@Timeout(300)
class ReconnectingDriversTest {
    /** A driver may need one failed statement to notice that its session has ended, and one more to reconnect. */
    private static final int TURNS = 4;

    /** The tests share one database on each server, because creating tables takes longer than a test. */
    private static final Map<Database, Rig> RIGS = new EnumMap<>(Database.class);

    private final String election = "e" + UUID.randomUUID();
    private final AtomicInteger ids = new AtomicInteger();

    enum Source {
        HIKARI,
        NO_POOL
    }

    /** How a loop writes a row. The name is the row's author, so a failure tells which of them has committed. */
    enum Write {
        NEW_STATEMENT,
        OLD_STATEMENT,
        PREPARED,
        BATCH,
        UPDATABLE_ROW,
        STATEMENTS_OWNER,
        AFTER_IS_VALID,
        AFTER_READ_ONLY
    }

    static Stream<Arguments> urlsAndSources() {
        return Stream.of(FailoverUrl.values())
                .flatMap(url -> Stream.of(Source.values()).map(source -> Arguments.of(url, source)));
    }

    @AfterEach
    void clear() throws SQLException {
        for (Rig rig : RIGS.values()) {
            rig.close();
            rig.admin("DELETE FROM invoice");
        }
    }

    /** Each loop has its own connection, so that each kind of write is the first to meet an ended session. */
    @ParameterizedTest
    @MethodSource("urlsAndSources")
    void aReplacedLeaderThatGoesOnCommitsNothing(FailoverUrl url, Source source) throws Exception {
        WatchedDataSource old = open(url, source, 2 * Write.values().length + 1);
        as(SessionGuard.on(old), term(1), () -> {
            List<Loop> loops = new ArrayList<>();
            for (Write write : Write.values()) {
                loops.add(new Loop(old.getConnection(), write, true));
                loops.add(new Loop(old.getConnection(), write, false));
            }

            replaceLeader(url);

            loops.forEach(Loop::goOnWhateverFails);
        });

        assertThat(rig(url).authors()).containsExactly("next");
        assertThat(run(old, "SELECT author FROM invoice")).as("a bystander").containsExactly("next");
    }

    @ParameterizedTest
    @MethodSource("urlsAndSources")
    void aHealthyLeaderWritesEverythingAndLeavesNoMark(FailoverUrl url, Source source) throws Exception {
        WatchedDataSource own = open(url, source, 2);
        Set<Write> writes = EnumSet.allOf(Write.class);
        if (url == FailoverUrl.MYSQL_REPLICATION) {
            // On this URL, Connector/J's moveToInsertRow throws a ClassCastException, also without the guard.
            writes.remove(Write.UPDATABLE_ROW);
        }
        List<String> expected = new ArrayList<>();
        as(SessionGuard.on(own), term(1), () -> {
            for (boolean autoCommit : new boolean[] {true, false}) {
                try (Connection connection = own.getConnection()) {
                    for (Write write : writes) {
                        Loop loop = new Loop(connection, write, autoCommit);
                        loop.turn();
                        loop.turn();
                        expected.addAll(Collections.nCopies(2, loop.author));
                    }
                }
            }
        });

        assertThat(rig(url).authors()).isEqualTo(expected);
        assertNoMarkIsLeft(url);
    }

    /**
     * Connector/J gives each connection of a {@code replication:} URL a generated URL, which the start has not seen.
     */
    @ParameterizedTest
    @EnumSource
    void aHealthyLeaderMayUseAllConnectionsOfItsPool(FailoverUrl url) throws Exception {
        WatchedDataSource own = open(url, Source.HIKARI, 3);
        as(SessionGuard.on(own), term(1), () -> {
            try (Connection first = own.getConnection();
                    Connection second = own.getConnection();
                    Connection third = own.getConnection()) {
                for (Connection connection : List.of(first, second, third)) {
                    run(connection, insert(ids.incrementAndGet(), "own"));
                }
            }
        });

        assertThat(rig(url).authors()).hasSize(3);
    }

    static Stream<Arguments> replicationUrlsAndSources() {
        return urlsAndSources().filter(pair -> pair.get()[0].toString().endsWith("REPLICATION"));
    }

    /** The driver has a second session for reading. The borrowings begin and end in each of the two sessions. */
    @ParameterizedTest
    @MethodSource("replicationUrlsAndSources")
    void aHealthyLeaderSwitchesBetweenReadingAndWritingAndLeavesNoMark(FailoverUrl url, Source source)
            throws Exception {
        WatchedDataSource own = open(url, source, 2);
        Rig.Work job = () -> {
            switchBetweenSessions(own, false, true, false);
            switchBetweenSessions(own, true, false, true, false);
            switchBetweenSessions(own, true, false, true);
            switchBetweenSessions(own, false, true);
        };
        job.run();
        List<String> withoutGuard = rig(url).authors();
        rig(url).admin("DELETE FROM invoice");

        as(SessionGuard.on(own), term(1), job);

        assertThat(rig(url).authors()).hasSize(6).isEqualTo(withoutGuard);
        assertNoMarkIsLeft(url);
    }

    /** With auto-commit off, even a query begins a transaction, and both drivers allow a switch within it. */
    @ParameterizedTest
    @MethodSource("replicationUrlsAndSources")
    void aHealthyLeaderSwitchesWithinATransaction(FailoverUrl url, Source source) throws Exception {
        WatchedDataSource own = open(url, source, 2);
        Rig.Work job = () -> {
            try (Connection connection = own.getConnection()) {
                connection.setAutoCommit(false);
                run(connection, insert(ids.incrementAndGet(), "before"));
                connection.setReadOnly(true);
                run(connection, "SELECT count(*) FROM invoice");
                connection.setReadOnly(false);
                run(connection, insert(ids.incrementAndGet(), "after"));
                connection.commit();
            }
        };
        job.run();
        assertThat(rig(url).authors()).as("without the guard").containsExactly("before", "after");

        as(SessionGuard.on(own), term(1), job);

        assertThat(rig(url).authors()).containsExactly("before", "after", "before", "after");
        assertNoMarkIsLeft(url);
    }

    private void switchBetweenSessions(DataSource source, boolean... readOnlyInTurn) throws SQLException {
        try (Connection connection = source.getConnection()) {
            for (boolean readOnly : readOnlyInTurn) {
                connection.setReadOnly(readOnly);
                String count = run(connection, "SELECT count(*) FROM invoice").get(0);
                if (!readOnly) {
                    run(connection, insert(ids.incrementAndGet(), "after " + count));
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("replicationUrlsAndSources")
    void aLeaderThatIsReplacedAfterASwitchCommitsNothing(FailoverUrl url, Source source) throws Exception {
        WatchedDataSource old = open(url, source, 7);
        as(SessionGuard.on(old), term(1), () -> {
            List<Loop> loops = new ArrayList<>();
            // A statement may stay with the session in which it was made, when its connection switches to the other.
            for (Write write : List.of(Write.AFTER_READ_ONLY, Write.OLD_STATEMENT, Write.PREPARED)) {
                for (boolean readsFirst : new boolean[] {true, false}) {
                    Connection connection = old.getConnection();
                    connection.setReadOnly(readsFirst);
                    loops.add(new Loop(connection, write, true));
                    connection.setReadOnly(!readsFirst);
                }
            }

            replaceLeader(url);

            loops.forEach(Loop::goOnWhateverFails);
        });

        assertThat(rig(url).authors()).containsExactly("next");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*AUTO_RECONNECT")
    void autoReconnectIsBackAfterTheBorrowing(FailoverUrl url) throws Exception {
        WatchedDataSource own = open(url, Source.HIKARI, 1);
        List<String> session = SessionGuard.on(own).call(term(1), () -> run(own, "SELECT CONNECTION_ID()"));

        try (Connection connection = own.getConnection()) {
            assertThat(run(connection, "SELECT CONNECTION_ID()")).isEqualTo(session);
            var settings = connection.unwrap(JdbcConnection.class).getPropertySet();
            assertThat(settings.getBooleanProperty(PropertyKey.autoReconnect).getValue())
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "MARIADB.*")
    void transactionReplayIsRefusedOnAFailoverUrl(FailoverUrl url) throws Exception {
        Rig rig = rig(url);

        assertStartIsRefused(pool(rig, url.of(rig.url) + "&transactionReplay=true", 2), "transactionReplay");
        assertStartIsRefused(
                rig.pool(besideTheUrl -> {
                    besideTheUrl.setJdbcUrl(url.of(rig.url));
                    besideTheUrl.addDataSourceProperty("transactionReplay", "true");
                }),
                "transactionReplay");
    }

    @Test
    void transactionReplayIsGuardedOnAPlainUrl() throws Exception {
        FailoverUrl ofSuccessor = FailoverUrl.MARIADB_SEQUENTIAL;
        Rig rig = rig(ofSuccessor);
        WatchedDataSource old = pool(rig, rig.url + "&transactionReplay=true", 2);
        as(SessionGuard.on(old), term(1), () -> {
            Loop loop = new Loop(old.getConnection(), Write.PREPARED, false);
            replaceLeader(ofSuccessor);
            loop.goOnWhateverFails();
        });

        assertThat(rig.authors()).containsExactly("next");
    }

    @Test
    void loadBalancingAmongSeveralHostsIsRefusedWithoutAffinity() throws Exception {
        FailoverUrl url = FailoverUrl.MYSQL_LOADBALANCE_AFFINITY;
        String withoutAffinity = url.of(rig(url).url).replaceFirst("&ha\\.loadBalanceStrategy=.*", "");

        assertStartIsRefused(pool(rig(url), withoutAffinity, 2), "serverAffinity");
    }

    @Test
    void severalSourcesOfAReplicationAreRefusedToo() throws Exception {
        Rig rig = rig(FailoverUrl.MYSQL_LOADBALANCE_AFFINITY);
        String source = "(host=%s,port=$1,type=source)";
        String url = rig.url.replaceFirst(
                "mysql://[^:]+:(\\d+)",
                "mysql:replication://" + source.formatted("127.0.0.1") + "," + source.formatted("localhost"));

        assertStartIsRefused(pool(rig, url, 2), "serverAffinity");
    }

    /** A job's loop over one connection. It has read, and has prepared its statements, before its first turn. */
    private final class Loop {
        private final Connection connection;
        private final Write write;
        private final boolean autoCommit;
        private final String author;
        private final Statement statement;
        private final PreparedStatement prepared;
        private final ResultSet rows;

        Loop(Connection connection, Write write, boolean autoCommit) throws SQLException {
            this.connection = connection;
            this.write = write;
            this.autoCommit = autoCommit;
            author = write + (autoCommit ? "" : " tx");
            connection.setAutoCommit(autoCommit);
            statement = connection.createStatement();
            prepared = connection.prepareStatement("INSERT INTO invoice VALUES (?, '" + author + "')");
            rows = connection
                    .createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
                    .executeQuery("SELECT id, author FROM invoice");
        }

        void turn() throws SQLException {
            write(ids.incrementAndGet());
            if (!autoCommit) {
                connection.commit();
            }
        }

        /** Takes its turns, commits whatever they have left, and closes the connection. */
        void goOnWhateverFails() {
            for (int turn = 0; turn < TURNS; turn++) {
                ignoringFailure(this::turn);
            }
            ignoringFailure(connection::commit);
            ignoringFailure(() -> connection.setAutoCommit(true));
            ignoringFailure(connection::close);
        }

        private void write(int id) throws SQLException {
            String insert = insert(id, author);
            switch (write) {
                case NEW_STATEMENT -> run(connection, insert);
                case OLD_STATEMENT -> statement.executeUpdate(insert);
                case PREPARED -> {
                    prepared.setInt(1, id);
                    prepared.executeUpdate();
                }
                case BATCH -> {
                    prepared.setInt(1, id);
                    prepared.addBatch();
                    prepared.executeBatch();
                }
                case UPDATABLE_ROW -> {
                    rows.moveToInsertRow();
                    rows.updateInt(1, id);
                    rows.updateString(2, author);
                    rows.insertRow();
                }
                case STATEMENTS_OWNER -> run(statement.getConnection(), insert);
                case AFTER_IS_VALID -> {
                    // A driver may reconnect in this call without any exception.
                    connection.isValid(0);
                    run(connection, insert);
                }
                case AFTER_READ_ONLY -> {
                    connection.setReadOnly(true);
                    connection.setReadOnly(false);
                    run(connection, insert);
                }
            }
        }
    }

    private static void ignoringFailure(Rig.Work work) {
        try {
            work.run();
        } catch (Exception ofThisRow) {
            // The table tells whether anything was committed.
        }
    }

    private void replaceLeader(FailoverUrl url) throws Exception {
        DataSource next = open(url, Source.NO_POOL, 1);
        onOtherThread(() -> SessionGuard.on().call(term(2), () -> run(next, insert(0, "next"))));
    }

    /** A successor that ends no session would wait for a marked one, and then fail. */
    private void assertNoMarkIsLeft(FailoverUrl url) throws Exception {
        DataSource next = open(url, Source.NO_POOL, 1);
        as(SessionGuard.on().endStaleSessions(false), term(2), () -> run(next, "SELECT 1"));
    }

    private static void assertStartIsRefused(WatchedDataSource pool, String remedy) {
        assertThatThrownBy(() -> SessionGuard.on(pool))
                .isInstanceOf(GuardException.class)
                .hasMessageContaining(remedy);
    }

    private Term term(long token) {
        return StoppedTerm.of(election, "instance", token);
    }

    private static WatchedDataSource open(FailoverUrl url, Source source, int poolSize) throws SQLException {
        String text = url.of(rig(url).url);
        return source == Source.HIKARI
                ? pool(rig(url), text, poolSize)
                : JdbcJob.watch(new DriverManagerDataSource(text));
    }

    private static WatchedDataSource pool(Rig rig, String url, int size) {
        return rig.pool(settings -> {
            settings.setJdbcUrl(url);
            settings.setMaximumPoolSize(size);
        });
    }

    private static Rig rig(FailoverUrl url) throws SQLException {
        Database database = url.isOfMariaDb() ? Database.MARIADB : Database.MYSQL;
        if (!RIGS.containsKey(database)) {
            RIGS.put(database, new Rig(database.create()));
        }
        return RIGS.get(database);
    }
}
