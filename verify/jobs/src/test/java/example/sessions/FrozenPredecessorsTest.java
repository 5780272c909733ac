package example.sessions;

import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import example.jobs.Database;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Schedule;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.StoppedTerm;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A leader that is frozen in one job keeps no other job of its successor waiting (invariant E13). */
@Tag("servers")
class FrozenPredecessorsTest {
    @Timeout(value = 40, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    abstract static class Contract {
        private final Database database;
        private final Rig rig;
        private final WatchedDataSource old;
        private final WatchedDataSource next;
        private final CountDownLatch mayWake = new CountDownLatch(1);

        Contract(Database database) throws SQLException {
            this.database = database;
            this.rig = new Rig(database.create());
            this.old = rig.pool(pool -> pool.setMaximumPoolSize(4));
            this.next = rig.pool(pool -> pool.setMaximumPoolSize(3));
            rig.admin(insert(1, "nobody"));
        }

        @AfterEach
        void close() {
            mayWake.countDown();
            rig.close();
        }

        private static String sign(String author) {
            return "UPDATE invoice SET author = '" + author + "' WHERE id = 1";
        }

        private static Run runOf(Term term, String job) {
            return new Run(term, job, Instant.EPOCH, 1, false);
        }

        private static void whole(Term term, String job, DataSource pool, GuardedAction<Connection> work)
                throws Exception {
            JdbcJob.guarded(job, pool, (connection, slot) -> work.run(connection))
                    .run(runOf(term, job));
        }

        /** Returns the run of the job "settle", which has sent the statement and stands still. */
        private FutureTask<Object> freeze(Term term, String statement) throws Exception {
            CompletableFuture<Object> hasSent = new CompletableFuture<>();
            FutureTask<Object> frozen = new FutureTask<>(() -> {
                whole(term, "settle", old, connection -> {
                    hasSent.complete(run(connection, statement));
                    mayWake.await();
                });
                return term;
            });
            new Thread(frozen).start();
            hasSent.get();
            return frozen;
        }

        private void assertIsEnded(FutureTask<Object> frozen) {
            mayWake.countDown();
            assertThatThrownBy(frozen::get).isInstanceOf(ExecutionException.class);
        }

        private void assumeSessionGuard() {
            assumeTrue(database != Database.PGBOUNCER, "the session guard refuses a pooler");
        }

        @Test
        void anotherJobEndsTheFrozenTransactionAndLeavesItsFenceForAMove() throws Exception {
            FutureTask<Object> frozen = freeze(Rig.term(1), sign("old"));

            whole(Rig.term(2), "bill", next, connection -> run(connection, sign("next")));

            assertIsEnded(frozen);
            assertThat(rig.authors()).containsExactly("next");
            assertThat(rig.admin("SELECT token FROM mandate_fence WHERE resource = 'job/settle'"))
                    .containsExactly("1");
        }

        @ParameterizedTest
        @CsvSource({"session, session", "session, once", "once, session", "once, once"})
        void aLeaderThatIsFrozenInAnotherTenantsSchemaIsEndedByItsOwnStoreAlone(String frozenIn, String successor)
                throws Exception {
            assumeSessionGuard();
            String other = "other_" + UUID.randomUUID().toString().substring(0, 8);
            String shared = rig.admin(database == Database.POSTGRESQL ? "SELECT current_schema" : "SELECT DATABASE()")
                    .getFirst();
            rig.admin("CREATE SCHEMA " + other);
            WatchedDataSource ofOther = rig.pool(pool -> {
                pool.setSchema(database == Database.POSTGRESQL ? other : null);
                pool.setCatalog(database == Database.POSTGRESQL ? null : other);
            });
            CompletableFuture<Object> hasSent = new CompletableFuture<>();
            FutureTask<Object> frozen = new FutureTask<>(() -> {
                inForm(frozenIn, termOf(other, 7, 1), ofOther, connection -> {
                    hasSent.complete(run(connection, sign("old").replace("invoice", shared + ".invoice")));
                    mayWake.await();
                });
                return other;
            });
            new Thread(frozen).start();
            hasSent.get();

            try (Rig stranger = new Rig(database.create())) {
                inForm(successor, termOf(other, 8, 5), stranger.pool(), connection -> run(connection, "SELECT 1"));
            }
            assertThatThrownBy(() -> rig.admin("SELECT id FROM invoice FOR UPDATE NOWAIT"))
                    .isInstanceOf(SQLException.class);
            inForm(successor, termOf(other, 7, 2), next, connection -> run(connection, sign("next")));

            assertIsEnded(frozen);
            assertThat(rig.authors()).containsExactly("next");
        }

        private static Term termOf(String election, int store, long token) {
            return StoppedTerm.of(
                    election,
                    "of-" + store,
                    token,
                    new TermOrigin(token, TermOrigin.writer(store, token), token, List.of()));
        }

        private static void inForm(String form, Term term, WatchedDataSource pool, GuardedAction<Connection> work)
                throws Exception {
            if (form.equals("once")) {
                whole(term, "settle", pool, work);
                return;
            }
            SessionGuard.on().call(term, () -> {
                try (Connection connection = pool.getConnection()) {
                    connection.setAutoCommit(false);
                    work.run(connection);
                    connection.commit();
                }
                return term;
            });
        }

        @Test
        void aJobWhoseTransactionAWrapperHasBegunEndsItToo() throws Exception {
            FutureTask<Object> frozen = freeze(Rig.term(1), sign("old"));
            DataSource labelling = new DelegatingDataSource(next.unwatched()) {
                @Override
                public Connection getConnection() throws SQLException {
                    Connection connection = super.getConnection();
                    connection.setAutoCommit(false);
                    run(connection, "SELECT count(*) FROM invoice");
                    return connection;
                }
            };

            whole(Rig.term(2), "bill", labelling, connection -> run(connection, sign("next")));

            assertIsEnded(frozen);
            assertThat(rig.authors()).containsExactly("next");
        }

        @Test
        void aJobOfAnotherElectionOrOfTheSameTermIsLeftAlone() throws Exception {
            FutureTask<Object> running = freeze(Rig.term(3), sign("live"));

            whole(StoppedTerm.of("shop/jobs/bill", "other", 9), "bill", next, connection -> {});
            whole(Rig.term(3), "mail", next, connection -> {});
            whole(Rig.term(2), "list", next, connection -> {});

            mayWake.countDown();
            running.get();
            assertThat(rig.authors()).containsExactly("live");
        }

        @Test
        void aQueryBetweenPiecesDoesNotWaitForAFrozenLockOfItsTable() throws Exception {
            assumeTrue(database == Database.POSTGRESQL || database == Database.PGBOUNCER, "DDL commits on MySQL");
            FutureTask<Object> frozen = freeze(Rig.term(1), "TRUNCATE invoice");

            JdbcJob.guardedInPieces(
                            "bill",
                            next,
                            (pieces, slot) -> assertThat(run(next, "SELECT author FROM invoice"))
                                    .containsExactly("nobody"))
                    .run(runOf(Rig.term(2), "bill"));

            assertIsEnded(frozen);
        }

        @Test
        void aReadOnlyTransactionThatLooksStaysReadOnly() throws Exception {
            FutureTask<Object> frozen = freeze(Rig.term(1), sign("old"));

            JdbcJob.guardedInPieces("bill", next, (pieces, slot) -> {
                        try (Connection reader = next.getConnection()) {
                            reader.setReadOnly(true);
                            reader.setAutoCommit(false);
                            assertThat(run(reader, "SELECT author FROM invoice"))
                                    .containsExactly("nobody");
                            assertThat(reader.isReadOnly()).isTrue();
                            assertThat(reader.getAutoCommit()).isFalse();
                            reader.rollback();
                        }
                    })
                    .run(runOf(Rig.term(2), "bill"));

            assertIsEnded(frozen);
        }

        @Test
        void aQueryThatLooksNeedsNoSecondConnection() throws Exception {
            AtomicInteger borrowed = new AtomicInteger();
            DataSource counting = JdbcJob.watch(new DelegatingDataSource(next.unwatched()) {
                @Override
                public Connection getConnection() throws SQLException {
                    borrowed.incrementAndGet();
                    return super.getConnection();
                }
            });

            JdbcJob.guardedInPieces("bill", counting, (pieces, slot) -> {
                        try (Connection reader = counting.getConnection()) {
                            borrowed.set(0);
                            reader.setReadOnly(true);
                            reader.setAutoCommit(false);
                            run(reader, "SELECT author FROM invoice");
                        }
                    })
                    .run(runOf(Rig.term(2), "bill"));

            assertThat(borrowed).hasValue(0);
        }

        @Test
        void aRunEndsItsPredecessorAlthoughRequestsThatWaitForItHaveFilledThePool() throws Exception {
            FutureTask<Object> frozen = freeze(Rig.term(1), sign("old"));
            RunWork job = JdbcJob.guarded("bill", next, (connection, slot) -> run(connection, insert(2, "next")));
            List<FutureTask<Object>> requests = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                Connection connection = next.getConnection();
                FutureTask<Object> request = new FutureTask<>(() -> {
                    try (connection) {
                        return run(connection, sign("request"));
                    }
                });
                requests.add(request);
                new Thread(request).start();
            }

            job.run(runOf(Rig.term(2), "bill"));

            for (FutureTask<Object> request : requests) {
                request.get();
            }
            assertIsEnded(frozen);
            assertThat(rig.authors()).containsExactly("request", "next");
        }

        @Test
        void aQueryThatLooksKeepsTheSchemaThatAWrapperHasChosen() throws Exception {
            assumeTrue(database == Database.POSTGRESQL, "only there does a rollback undo the choice");
            rig.admin("CREATE SCHEMA acme", "CREATE TABLE acme.invoice AS SELECT 'acme' AS author");
            DataSource ofTenant = JdbcJob.watch(new DelegatingDataSource(next.unwatched()) {
                @Override
                public Connection getConnection() throws SQLException {
                    Connection connection = super.getConnection();
                    connection.setAutoCommit(false);
                    run(connection, "SET LOCAL search_path = acme, public");
                    // The driver accepts no hint within a transaction.
                    return (Connection) Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {Connection.class},
                            (proxy, method, arguments) -> method.getName().equals("setReadOnly")
                                    ? null
                                    : method.invoke(connection, arguments));
                }
            });

            JdbcJob.guardedInPieces("bill", ofTenant, (pieces, slot) -> {
                        try (Connection reader = ofTenant.getConnection()) {
                            reader.setReadOnly(true);
                            assertThat(run(reader, "SET TRANSACTION READ ONLY", "SELECT author FROM invoice"))
                                    .containsExactly("acme");
                        }
                    })
                    .run(runOf(Rig.term(2), "bill"));
        }

        @Test
        void aSessionGuardedJobEndsTheFrozenTransaction() throws Exception {
            assumeSessionGuard();
            FutureTask<Object> frozen = freeze(Rig.term(1), sign("old"));

            Rig.as(2, () -> run(next, sign("next")));

            assertIsEnded(frozen);
            assertThat(rig.authors()).containsExactly("next");
        }

        @Test
        void aFrozenSessionGuardedJobIsEndedAndAdmittedNoMore() throws Exception {
            assumeSessionGuard();
            Connection frozen = Rig.frozenInTransaction(1, old, sign("old"));

            whole(Rig.term(2), "bill", next, connection -> run(connection, sign("next")));

            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> Rig.as(1, () -> run(old, sign("old")))).isInstanceOf(SQLException.class);
            Rig.as(2, () -> run(next, insert(2, "next")));
            assertThat(rig.authors()).containsExactly("next", "next");
        }

        @Test
        void aGuardThatEndsNoSessionIsObeyedByTheOtherForm() throws Exception {
            assumeSessionGuard();
            SessionGuard patient = SessionGuard.on(next).endStaleSessions(false);
            Connection frozen = Rig.frozenInTransaction(patient, Rig.term(1), old, sign("old"));

            whole(Rig.term(2), "bill", next, connection -> run(connection, insert(2, "next")));

            frozen.commit();
            assertThat(rig.authors()).containsExactly("old", "next");
        }

        @Test
        void aTermEndsItsPredecessorAlthoughAnotherElectionHoldsEveryTurn() throws Exception {
            try (InMemoryStore store = SimulatedStore.inMemory();
                    Election first = join(store, "settling");
                    Election second = join(store, "settling");
                    Election other = join(store, "billing")) {
                Leadership lost = first.lead().get();
                FutureTask<Object> frozen = freeze(StoppedTerm.of(lost.term()), sign("old"));
                lost.close();
                CountDownLatch hasTurn = new CountDownLatch(1);
                CountDownLatch hasSettled = new CountDownLatch(1);
                start(other, "bill", connection -> {
                    hasTurn.countDown();
                    run(connection, sign("next"));
                });
                hasTurn.await();

                start(second, "settle", connection -> hasSettled.countDown());

                hasSettled.await();
                assertIsEnded(frozen);
                assertThat(rig.authors()).containsExactly("next");
            }
        }

        private static Election join(InMemoryStore store, String name) {
            return Election.on(store).name(name).ttl(Duration.ofMinutes(1)).join();
        }

        private void start(Election election, String job, GuardedAction<Connection> work) {
            election.schedule(Schedule.fixedDelay(Duration.ofDays(1)))
                    .name(job)
                    .initialDelay(Duration.ZERO)
                    .startRuns(JdbcJob.guarded(job, next, (connection, slot) -> work.run(connection)));
        }
    }

    @Nested
    class OnPostgres extends Contract {
        OnPostgres() throws SQLException {
            super(Database.POSTGRESQL);
        }
    }

    @Nested
    class OnPgBouncer extends Contract {
        OnPgBouncer() throws SQLException {
            super(Database.PGBOUNCER);
        }
    }

    @Nested
    class OnMySql extends Contract {
        OnMySql() throws SQLException {
            super(Database.MYSQL);
        }
    }

    @Nested
    class OnMariaDb extends Contract {
        OnMariaDb() throws SQLException {
            super(Database.MARIADB);
        }
    }
}
