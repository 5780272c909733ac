package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.jobs.Database;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A login that has no rights on the fence can read under a session guard, and write nothing, even by a function. */
@Tag("integration")
@Timeout(120)
class ReadingLoginsTest {
    abstract static class Contract {
        private static final String WRITE = "SELECT bill(2)";

        @AutoClose
        final Rig rig;

        private final String url;

        Contract(Database database) throws SQLException {
            rig = new Rig(database.create());
            String user = "r" + UUID.randomUUID().toString().substring(0, 8);
            rig.admin("CREATE USER " + user, "GRANT SELECT ON invoice TO " + user, insert(1, "theirs"));
            if (database == Database.POSTGRESQL) {
                rig.admin("CREATE FUNCTION bill(n int) RETURNS int LANGUAGE sql SECURITY DEFINER AS"
                        + " 'INSERT INTO invoice VALUES (n, ''function'') RETURNING n'");
            } else {
                rig.admin(
                        "CREATE FUNCTION bill(n INT) RETURNS INT DETERMINISTIC"
                                + " BEGIN INSERT INTO invoice VALUES (n, 'function'); RETURN n; END",
                        "GRANT EXECUTE ON FUNCTION bill TO " + user);
            }
            url = rig.url.replaceFirst("user=\\w+", "user=" + user);
        }

        DataSource reader(boolean autoCommit, int size) {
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

        @Test
        void aTransactionThatTheDataSourceHasBegunOnlyReadsToo() throws Exception {
            DataSource pool = WatchedDataSource.targetOf(reader(false, 2));
            DataSource beginning = JdbcJob.watch(new DelegatingDataSource(pool) {
                @Override
                public Connection getConnection() throws SQLException {
                    Connection connection = super.getConnection();
                    connection.setSchema("public");
                    return connection;
                }
            });

            as(1, () -> {
                try (Connection connection = beginning.getConnection()) {
                    assertOnlyReads(connection);
                }
            });

            assertWritesOutsideJobs(pool);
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
