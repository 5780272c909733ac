package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.frozenInTransaction;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.Rig.term;
import static example.sessions.SessionGuardContract.assertEnded;
import static example.sessions.SessionGuardContract.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.jobs.Database;
import io.mandate.election.Term;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Types;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A login that has no rights on the fence can read under a session guard, and write nothing, even by a function. */
@Tag("integration")
@Timeout(120)
class ReadingLoginsTest {
    abstract static class Contract {
        private static final String WRITE = "SELECT bill(2)";

        @AutoClose
        final Rig rig;

        final String user = "r" + UUID.randomUUID().toString().substring(0, 8);
        final String url;

        Contract(Database database) throws SQLException {
            rig = new Rig(database.create());
            rig.admin("CREATE USER " + user, "GRANT SELECT ON invoice TO " + user, insert(1, "theirs"));
            if (database == Database.POSTGRESQL) {
                rig.admin(
                        "CREATE FUNCTION bill(n int) RETURNS int LANGUAGE sql SECURITY DEFINER AS"
                                + " 'INSERT INTO invoice VALUES (n, ''function'') RETURNING n'",
                        "CREATE FUNCTION answer() RETURNS int LANGUAGE sql AS 'SELECT 42'");
            } else {
                rig.admin(
                        "CREATE FUNCTION bill(n INT) RETURNS INT DETERMINISTIC"
                                + " BEGIN INSERT INTO invoice VALUES (n, 'function'); RETURN n; END",
                        "CREATE FUNCTION answer() RETURNS INT DETERMINISTIC RETURN 42",
                        "GRANT EXECUTE ON * TO " + user);
            }
            url = rig.url.replaceFirst("user=\\w+", "user=" + user);
        }

        WatchedDataSource reader(boolean autoCommit, int size) {
            return rig.pool(pool -> {
                pool.setJdbcUrl(url);
                pool.setAutoCommit(autoCommit);
                pool.setMaximumPoolSize(size);
            });
        }

        static void assertOnlyReads(Connection connection) throws SQLException {
            for (int transaction = 0; transaction < 2; transaction++) {
                assertThat(run(connection, "SELECT author FROM invoice")).containsExactly("theirs");
                assertThatThrownBy(() -> run(connection, WRITE)).hasMessageContainingAll("only read", "mandate_fence");
                if (!connection.getAutoCommit()) {
                    connection.rollback();
                }
            }
        }

        static void assertWritesOutsideJobs(DataSource pool) throws SQLException {
            assertThat(run(pool, WRITE)).containsExactly("2");
        }

        @ParameterizedTest
        @CsvSource({"true, false", "false, false", "true, true"})
        void itReadsAndCannotWriteWhileItIsBorrowed(boolean autoCommit, boolean hasFence) throws Exception {
            if (hasFence) {
                as(1, () -> run(rig.pool(), "SELECT 1"));
            }
            DataSource reader = reader(autoCommit, 1);

            as(2, () -> {
                for (int borrowing = 0; borrowing < 2; borrowing++) {
                    try (Connection connection = reader.getConnection()) {
                        assertOnlyReads(connection);
                    }
                }
            });

            assertThat(rig.authors()).containsExactly("theirs");
            assertWritesOutsideJobs(reader);
        }

        @Test
        void aSuccessorThatReadsThroughItHasShutOutTheOldLeader() throws Exception {
            Connection frozen = frozenInTransaction(1, rig.pool(), insert(2, "old"));
            WatchedDataSource reader = reader(true, 1);

            as(SessionGuard.on(rig.pool(), reader), term(2), () -> run(reader, "SELECT author FROM invoice"));

            assertEnded(frozen);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void itsFrozenSessionIsEndedAlthoughTheWriterMayNotEndIt(boolean readsFirst) throws Exception {
            as(1, () -> run(rig.pool(), "SELECT 1"));
            String writer = "w" + user;
            rig.admin(
                    "GRANT SELECT ON mandate_fence TO " + user,
                    "CREATE USER " + writer,
                    "GRANT SELECT, INSERT, UPDATE ON mandate_fence TO " + writer);
            WatchedDataSource writing = rig.pool(pool -> pool.setJdbcUrl(url.replace(user, writer)));
            Connection frozen = frozenInTransaction(1, reader(true, 1), "SELECT author FROM invoice");

            WatchedDataSource reading = reader(true, 1);
            as(SessionGuard.on(writing, reading), term(2), () -> run(readsFirst ? reading : writing, "SELECT 1"));

            assertThatThrownBy(() -> run(frozen, "SELECT 1")).isInstanceOf(SQLException.class);
        }

        @Test
        void aTransactionThatTheSessionHasComeWithOnlyReadsToo() throws Exception {
            DataSource pool = reader(false, 2).unwatched();
            DataSource beginning = JdbcJob.watch(new DelegatingDataSource(pool) {
                @Override
                public Connection getConnection() throws SQLException {
                    Connection connection = super.getConnection();
                    run(connection, "SELECT author FROM invoice");
                    return connection;
                }
            });

            as(1, () -> {
                try (Connection connection = beginning.getConnection()) {
                    run(connection, "SELECT 1");
                    connection.rollback();
                    connection.getSchema();
                    assertOnlyReads(connection);
                }
                try (Connection connection = beginning.getConnection()) {
                    assertOnlyReads(connection);
                }
            });

            assertWritesOutsideJobs(pool);
        }

        @Test
        void itMayCallAFunctionThatOnlyReads() throws Exception {
            DataSource reader = reader(true, 1);

            as(1, () -> {
                try (Connection connection = reader.getConnection();
                        CallableStatement call = connection.prepareCall("{? = call answer()}")) {
                    call.registerOutParameter(1, Types.INTEGER);
                    call.execute();
                    assertThat(call.getInt(1)).isEqualTo(42);
                }
            });
        }

        @Test
        void theJobsOwnReadOnlyTransactionNeitherEndsTheModeNorLeavesItBehind() throws Exception {
            DataSource reader = reader(true, 1);

            as(1, () -> {
                try (Connection connection = reader.getConnection()) {
                    connection.setReadOnly(true);
                    run(connection, "SELECT 1");
                    connection.setReadOnly(false);
                    assertOnlyReads(connection);
                }
            });

            assertWritesOutsideJobs(reader);
        }
    }

    @Nested
    class OnPostgres extends Contract {
        OnPostgres() throws SQLException {
            super(Database.POSTGRESQL);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void theWriterPassesTheFenceOfTheReadersTenant(boolean isExhausted) throws Exception {
            rig.admin(
                    "CREATE SCHEMA ash CREATE TABLE invoice (id INT, author TEXT)",
                    "GRANT USAGE ON SCHEMA ash TO " + user);
            Connection frozen = frozenInTransaction(1, rig.pool(pool -> pool.setSchema("ash")), insert(2, "old"));
            WatchedDataSource writer = rig.pool();
            WatchedDataSource reader = reader(true, 1);
            SessionGuard guard = SessionGuard.on(writer, reader);

            try (Connection request = (isExhausted ? writer : rig.pool()).getConnection()) {
                run(request, "SELECT 1");
                as(guard, term(2), () -> {
                    try (Connection connection = reader.getConnection()) {
                        connection.setSchema("ash");
                        run(connection, "SELECT 1");
                    }
                });
            }

            assertEnded(frozen);
        }

        @Test
        void theWriterCreatesNoTablesInTheReadersSchema() throws Exception {
            rig.admin("CREATE SCHEMA sales", "GRANT USAGE ON SCHEMA sales TO " + user);
            WatchedDataSource reader = rig.pool(pool -> pool.setJdbcUrl(url + "&currentSchema=sales"));

            as(SessionGuard.on(rig.pool(), reader), term(1), () -> run(reader, "SELECT 1"));

            assertThat(rig.admin("SELECT schemaname FROM pg_tables WHERE tablename = 'mandate_fence'"))
                    .containsExactly("public");
        }

        @Test
        void aLoginThatWritesOnlyByFunctionsUsesTheTablesThatItsOtherPoolHasCreated() throws Exception {
            rig.admin("GRANT CREATE ON SCHEMA public TO " + user);
            WatchedDataSource first = reader(true, 1);

            as(SessionGuard.on(first, reader(true, 1)), term(1), () -> run(first, "SELECT bill(2)"));

            assertThat(rig.authors()).containsExactly("theirs", "function");
        }

        @Test
        void aRefusalLeavesTheWritersSessionAsItWas() throws Exception {
            as(2, () -> run(rig.pool(), "SELECT 1"));
            WatchedDataSource writer = rig.pool(pool -> pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE"));
            WatchedDataSource reader = reader(true, 1);

            assertRefused(() -> as(SessionGuard.on(writer, reader), term(1), () -> run(reader, "SELECT 1")));

            assertThat(run(writer, "SHOW transaction_isolation")).containsExactly("serializable");
        }

        @Test
        void aTaskThatALockLeavesBehindOnItIsNotEnded() throws Exception {
            rig.admin("GRANT pg_read_all_data TO " + user);
            WatchedDataSource writer = rig.pool();
            WatchedDataSource reader = reader(true, 2);
            SessionGuard guard = SessionGuard.on(writer, reader);
            Term first = term(1);

            try (Connection ofTask = guard.callWithinLock(first, () -> {
                run(writer, "SELECT 1");
                return frozenInTransaction(guard, first, reader, "SELECT 1");
            })) {
                as(guard, term(2), () -> run(writer, "SELECT 1"));

                assertThat(run(ofTask, "SELECT author FROM invoice")).containsExactly("theirs");
            }
        }

        @Test
        void theWriterIsFoundAlthoughTheDatabaseWasDownAtTheStart() throws Exception {
            Connection frozen = frozenInTransaction(1, rig.pool(), insert(2, "old"));
            DriverManagerDataSource writer = new DriverManagerDataSource("jdbc:none");
            DriverManagerDataSource reader = new DriverManagerDataSource("jdbc:none");
            WatchedDataSource reading = JdbcJob.watch(reader);
            SessionGuard guard = SessionGuard.on(JdbcJob.watch(writer), reading);
            writer.setUrl(rig.url);
            reader.setUrl(url);

            as(guard, term(2), () -> run(reading, "SELECT author FROM invoice"));

            assertEnded(frozen);
        }

        @Test
        void theWriterOwnsTheTablesAlthoughTheReaderComesFirstAndMayCreateThem() throws Exception {
            rig.admin("GRANT CREATE ON SCHEMA public TO " + user);
            WatchedDataSource reader = reader(true, 1);

            as(SessionGuard.on(rig.pool(), reader), term(1), () -> run(reader, "SELECT author FROM invoice"));

            assertThat(rig.admin("SELECT tableowner FROM pg_tables WHERE tablename = 'mandate_fence'"))
                    .containsExactly("postgres");
        }
    }

    @Nested
    @Tag("servers")
    class OnMySql extends Contract {
        OnMySql() throws SQLException {
            super(Database.MYSQL);
        }
    }

    @Nested
    @Tag("servers")
    class OnMariaDb extends Contract {
        OnMariaDb() throws SQLException {
            super(Database.MARIADB);
        }
    }
}
