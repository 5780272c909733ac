package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.Rig.term;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import example.jobs.Database;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * Borrowings in a tight loop share a connection of HikariCP. A busy machine can end such a streak at any time, so each
 * test repeats its steps, and asserts what must hold either way.
 */
abstract class StreakContract extends SessionGuardContract {
    private static final int REPEATS = 10;

    StreakContract(Database database) throws SQLException {
        super(database);
    }

    abstract String releaseAllLocks();

    abstract String useSchema(String name);

    static void onOtherThread(Callable<?> work) throws Exception {
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            thread.submit(work).get();
        }
    }

    private int lent() throws SQLException {
        return old.unwrap(HikariDataSource.class).getHikariPoolMXBean().getActiveConnections();
    }

    /** Borrows until a closed connection has stayed out of the pool, and returns that one. */
    private Connection kept() throws SQLException {
        while (true) {
            Connection connection = old.getConnection();
            run(connection, "SELECT 1");
            connection.close();
            if (lent() == 1) {
                return connection;
            }
        }
    }

    private void assertSuccessorEnds(Connection frozen, long token) throws Exception {
        onOtherThread(() -> SessionGuard.on().call(term(token), () -> run(next, "SELECT 1")));
        assertEnded(frozen);
    }

    @Test
    void aKeptConnectionIsClosedForTheJobAndGoesBackByItself() throws Exception {
        as(1, () -> {
            Connection closed = kept();

            assertThat(closed.isClosed()).isTrue();
            assertThatThrownBy(closed::createStatement).hasMessageContaining("closed");
            eventually("the pool has its connection", () -> lent() == 0);
        });
    }

    @Test
    void aKeptConnectionGoesBackWithoutItsMarkBeforeAnotherBorrowerAsksAndWhenTheRunEnds() throws Exception {
        for (int token = 1; token < 2 * REPEATS; token += 2) {
            as(token, () -> {
                kept();
                Unguarded.call(() -> run(old, "SELECT 1"));
                assertThat(lent()).isZero();
                kept();
            });

            assertThat(lent()).isZero();
            as(SessionGuard.on().endStaleSessions(false), term(token + 1), () -> run(next, "SELECT 1"));
        }
    }

    @Test
    void theBorrowingAfterOneThatHasReleasedAllLocksIsMarkedAgain() throws Exception {
        for (int token = 1; token < 2 * REPEATS; token += 2) {
            int own = token;
            as(own, () -> {
                kept();
                run(old, releaseAllLocks());
                Connection frozen = old.getConnection();
                frozen.setAutoCommit(false);
                run(frozen, insert(own, "old"));

                assertSuccessorEnds(frozen, own + 1);
            });
        }

        assertThat(rig.authors()).isEmpty();
    }

    @Test
    void theBorrowingAfterOneThatHasChangedItsSchemaPassesTheFenceThere() throws Exception {
        String tenant = createTenant();
        as(2, () -> {
            try (Connection connection = next.getConnection()) {
                enter(connection, tenant);
                run(connection, "SELECT 1");
            }
        });

        // The refusal discards the session, so each repetition begins in the default schema.
        for (int repeat = 0; repeat < REPEATS; repeat++) {
            as(1, () -> {
                kept();
                run(old, useSchema(tenant));
                assertRefused(() -> run(old, insert(1, "old")));
            });
        }
    }

    @Test
    void eachBorrowingGetsThePoolsSettingsAndNoStatementOfAnother() throws Exception {
        as(1, () -> {
            for (int repeat = 0; repeat < REPEATS; repeat++) {
                kept();
                try (Connection changing = old.getConnection()) {
                    changing.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                    run(changing, "SELECT 1");
                }
                kept();
                try (Connection leaving = old.getConnection()) {
                    leaving.setAutoCommit(false);
                    run(leaving, insert(repeat, "never committed"));
                }
                kept();
                Statement open;
                try (Connection fresh = old.getConnection()) {
                    assertThat(fresh.getAutoCommit()).isTrue();
                    open = fresh.createStatement();
                    assertThat(fresh.getTransactionIsolation()).isNotEqualTo(Connection.TRANSACTION_SERIALIZABLE);
                }
                assertThat(open.isClosed()).isTrue();
            }
        });

        assertThat(rig.authors()).isEmpty();
    }

    @Test
    void workWithoutACommitIsRolledBackAlthoughAPingHasFollowedIt() throws Exception {
        DataSource manual = rig.pool(settings -> settings.setAutoCommit(false));

        as(1, () -> {
            for (int item = 0; item < 100; item++) {
                try (Connection connection = manual.getConnection()) {
                    run(connection, item % 2 == 0 ? "SELECT 1" : insert(item, "abandoned"));
                    if (item % 2 == 0) {
                        connection.commit();
                    } else {
                        assertThat(connection.isValid(0)).isTrue();
                    }
                }
            }
        });

        assertThat(rig.authors()).isEmpty();
    }

    @Test
    void aSettingThatCouldNotBeResetDoesNotReachTheNextBorrowing() throws Exception {
        as(1, () -> {
            for (int repeat = 0; repeat < REPEATS; repeat++) {
                kept();
                try (Connection reader = old.getConnection()) {
                    reader.setAutoCommit(false);
                    run(reader, "SELECT 1");
                    reader.rollback();
                    reader.setReadOnly(true);
                    run(reader, "SELECT 1");
                    var _ = catchThrowable(() -> reader.setReadOnly(false));
                    reader.rollback();
                    reader.setAutoCommit(true);
                }
                try (Connection writer = old.getConnection()) {
                    assertThat(writer.isReadOnly()).isFalse();
                }
            }
        });
    }

    @Test
    void noConnectionIsKeptBehindAWrapper() throws Exception {
        DataSource wrapper = JdbcJob.watch(new DelegatingDataSource(old));

        as(1, () -> {
            for (int borrowing = 0; borrowing < 100; borrowing++) {
                run(wrapper, "SELECT 1");
                assertThat(lent()).isZero();
            }
        });
    }
}
