package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.frozenInTransaction;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.Rig.term;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.jobs.Database;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** What a session guard also promises on PostgreSQL, MySQL and MariaDB. */
@ExtendWith(OutputCaptureExtension.class)
abstract class ServerContract extends SessionGuardContract {
    ServerContract(Database database) throws SQLException {
        super(database);
    }

    /** Creates a user who may use the tables that exist, and returns its URL. */
    abstract String createUser(String name) throws SQLException;

    /** A part of the remedy for a user who may not end another user's session. */
    abstract String grant();

    abstract String releaseAllLocks();

    abstract String useSchema(String name);

    @Test
    void withoutTheRightToEndASessionTheSuccessorWaitsAndNamesTheGrant() throws Exception {
        Connection frozen = frozenInTransaction(1, old, insert(1, "old"));
        String url = createUser("u" + UUID.randomUUID().toString().substring(0, 8));
        DataSource ofOther = rig.pool(pool -> pool.setJdbcUrl(url));
        SessionGuard guard = SessionGuard.on().lockTimeout(Duration.ofSeconds(1));

        assertThatThrownBy(() -> as(guard, term(2), () -> run(ofOther, "SELECT 1")))
                .hasMessageContainingAll("could still commit after 1 s", grant());
        frozen.commit();
        frozen.close();

        assertThat(guard.call(term(2), () -> run(ofOther, "SELECT author FROM invoice")))
                .containsExactly("old");
    }

    @Test
    void aJobThatRemovesItsMarkIsNoticed(CapturedOutput log) throws Exception {
        String election = "e" + UUID.randomUUID();
        as(SessionGuard.on(), StoppedTerm.of(election, "old", 1), () -> run(old, releaseAllLocks(), insert(1, "old")));

        assertThat(log).contains("job-has-lost-its-mark election=" + election);
        assertThat(rig.authors()).containsExactly("old");
    }

    @Test
    void aJobThatLeavesItsSessionInAnotherSchemaIsNoticed(CapturedOutput log) throws Exception {
        String election = "e" + UUID.randomUUID();
        String tenant = createTenant();
        as(SessionGuard.on(), StoppedTerm.of(election, "old", 1), () -> {
            try (Connection connection = next.getConnection()) {
                enter(connection, tenant);
                run(connection, "SELECT 1");
            }
            assertThat(log).doesNotContain("job-leaves-another-schema");
            run(old, useSchema(tenant));
        });

        assertThat(log).contains("job-leaves-another-schema election=" + election);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransactionOfSqlMaySpanBorrowingsAndStaysGuarded(boolean isReplaced) throws Exception {
        Callable<?> successor = () -> SessionGuard.on().call(term(2), () -> run(next, "SELECT 1"));
        as(1, () -> {
            run(old, "BEGIN");
            run(old, insert(1, "undone"));
            run(old, "ROLLBACK");
            run(old, "BEGIN");
            run(old, insert(2, "old"));
            if (isReplaced) {
                onOtherThread(successor);
                assertThatThrownBy(() -> run(old, "COMMIT")).isInstanceOf(SQLException.class);
            } else {
                run(old, "COMMIT");
            }
        });

        assertThat(rig.authors()).isEqualTo(isReplaced ? List.of() : List.of("old"));
    }

    static void onOtherThread(Callable<?> work) throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            thread.submit(work).get();
        } finally {
            thread.shutdown();
        }
    }

    @Test
    void aTransactionThatTheJobLeavesOpenIsNotCommittedByTheNextUser() throws Exception {
        as(1, () -> run(old, "BEGIN", insert(1, "old")));

        run(old, "COMMIT");

        assertThat(rig.authors()).isEmpty();
    }

    @Test
    void aTransactionThatTheDataSourceHasBegunIsGuardedAndStaysOpen() throws Exception {
        WatchedDataSource pool = rig.pool(settings -> settings.setMaximumPoolSize(2));
        DataSource beginning = JdbcJob.watch(new DelegatingDataSource(pool.unwatched()) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connection.setAutoCommit(false);
                run(connection, "SELECT count(*) FROM invoice", "SAVEPOINT of_data_source");
                return connection;
            }
        });
        as(1, () -> run(beginning, "ROLLBACK TO SAVEPOINT of_data_source"));
        Connection frozen = frozenInTransaction(1, beginning, "ROLLBACK TO SAVEPOINT of_data_source");

        as(2, () -> run(next, "SELECT 1"));

        assertEnded(frozen);
        assertRefused(() -> as(1, () -> run(beginning, "SELECT 1")));
    }

    /** Several threads of each term write until they are refused, and the next term counts their rows. */
    @ParameterizedTest
    @ValueSource(strings = {"READ_COMMITTED", "REPEATABLE_READ"})
    void noWriteOfATermFollowsAReadOfItsSuccessor(String isolation) throws Exception {
        int terms = Integer.getInteger("terms", 25);
        DataSource pool = rig.pool(settings -> {
            settings.setMaximumPoolSize(12);
            // Without idle connections to keep, HikariCP does not replace a discarded one for a thread that already
            // waits. The writers would then starve if refused threads fill the pool, as they do while the log blocks.
            settings.setMinimumIdle(3);
            settings.setTransactionIsolation("TRANSACTION_" + isolation);
        });
        AtomicLong ids = new AtomicLong();
        List<Future<?>> writers = new ArrayList<>();
        List<String> seen = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (int token = 1; token <= terms; token++) {
                int own = token;
                seen.addAll(SessionGuard.on().call(term(own), () -> run(pool, countBefore(own))));
                for (int thread = 0; thread < 3 && own < terms; thread++) {
                    writers.add(threads.submit(() -> SessionGuard.on().call(term(own), () -> {
                        while (true) {
                            run(pool, insert((int) ids.incrementAndGet(), "%05d".formatted(own)));
                        }
                    })));
                }
                long before = ids.get();
                eventually("the term writes", () -> own == terms || ids.get() > before + 20);
            }
            for (Future<?> writer : writers) {
                assertThatThrownBy(writer::get).hasCauseInstanceOf(SQLException.class);
            }
        } finally {
            threads.shutdownNow();
        }

        for (int token = 1; token <= terms; token++) {
            assertThat(rig.admin(countBefore(token))).containsExactly(seen.get(token - 1));
        }
    }

    private static String countBefore(int token) {
        return "SELECT count(*) FROM invoice WHERE author < '%05d'".formatted(token);
    }
}
