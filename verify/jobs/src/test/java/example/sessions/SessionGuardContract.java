package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.frozenInTransaction;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.Rig.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.jobs.Database;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.run.Lasting;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.TimedLock;
import io.mandate.election.spi.TimedLocks;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What a session guard promises on every database. */
@Timeout(180)
abstract class SessionGuardContract {
    @AutoClose
    final Rig rig;

    final DataSource old;
    final DataSource next;

    SessionGuardContract(Database database) throws SQLException {
        rig = new Rig(database.create());
        old = rig.pool();
        next = rig.pool();
    }

    /** Makes a connection use another schema, as a framework does for a tenant. */
    void enter(Connection connection, String schema) throws SQLException {
        connection.setSchema(schema);
    }

    /** Returns the id of the connection's session. */
    abstract String sessionQuery();

    String createTenant() throws SQLException {
        String tenant = "T" + UUID.randomUUID().toString().substring(0, 8).toUpperCase(Locale.ROOT);
        String quoted = rig.url.startsWith("jdbc:m") ? tenant : '"' + tenant + '"';
        rig.admin("CREATE SCHEMA " + quoted, "CREATE TABLE " + quoted + ".invoice (id INT, author VARCHAR(20))");
        return tenant;
    }

    static void assertRefused(ThrowingCallable write) {
        assertThatThrownBy(write)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        refused -> assertThat(refused.getSQLState()).isEqualTo("MN001"))
                .hasCauseInstanceOf(StaleTokenException.class);
    }

    static void assertEnded(Connection frozen) throws SQLException {
        try (frozen) {
            assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        } catch (SQLException closedByThePool) {
            // The commit has failed already.
        }
    }

    @Test
    void aLeaderIsRefusedOnceItsSuccessorHasRead() throws Exception {
        as(1, () -> {
            run(old, insert(1, "old"));
            Thread successor = new Thread(() -> assertThat(readAs(2)).containsExactly("old"));
            successor.start();
            successor.join();
            assertRefused(() -> run(old, insert(2, "old")));
            assertRefused(old::getConnection);
            Unguarded.call(() -> run(old, insert(3, "audit")));
        });

        assertThat(run(old, "SELECT author FROM invoice ORDER BY id")).containsExactly("old", "audit");
    }

    /** The wrapper of AWS does that at a failover. */
    @Test
    void aJobDoesNotGoOnInTheSessionThatAWrapperHasPutInPlaceOfItsOwn() throws Exception {
        try (Connection first = DriverManager.getConnection(rig.url);
                Connection second = DriverManager.getConnection(rig.url)) {
            AtomicReference<Connection> present = new AtomicReference<>(first);
            Connection wrapper = Proxies.of(
                    Connection.class, (method, arguments) -> Proxies.forward(present.get(), method, arguments));
            DataSource failingOver =
                    JdbcJob.watch(new DelegatingDataSource(rig.pool().unwatched()) {
                        private final AtomicBoolean isFirst = new AtomicBoolean(true);

                        @Override
                        public Connection getConnection() throws SQLException {
                            return isFirst.getAndSet(false) ? wrapper : super.getConnection();
                        }
                    });

            as(1, () -> {
                try (Connection connection = failingOver.getConnection()) {
                    run(connection, insert(1, "marked"));
                    present.set(second);
                    assertThatThrownBy(() -> run(connection, insert(2, "unmarked")))
                            .hasMessageContaining("borrow a new connection");
                }
            });
        }

        assertThat(rig.authors()).containsExactly("marked");
    }

    private List<String> readAs(long token) {
        try {
            return SessionGuard.on().call(term(token), () -> run(next, "SELECT author FROM invoice"));
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void aFrozenTransactionIsEndedAndFreesItsRows() throws Exception {
        Connection frozen = frozenInTransaction(1, old, insert(1, "old"));

        as(2, () -> run(next, insert(1, "next")));

        assertEnded(frozen);
        assertThat(run(old, "SELECT author FROM invoice")).containsExactly("next");
    }

    @Test
    void aStatementThatWasPreparedBeforeTheFreezeCommitsNothing() throws Exception {
        PreparedStatement prepared =
                SessionGuard.on().call(term(1), () -> old.getConnection().prepareStatement(insert(1, "old")));

        assertThat(readAs(2)).isEmpty();

        assertThatThrownBy(prepared::executeUpdate).isInstanceOf(SQLException.class);
        assertThat(rig.authors()).isEmpty();
    }

    @Test
    void aSuccessorThatCouldNotDrainAdmitsNoThreadAndLeavesTheDrainToTheNextOne() throws Exception {
        Connection frozen = frozenInTransaction(1, old, insert(1, "old"));
        SessionGuard waiting = SessionGuard.on().endStaleSessions(false).lockTimeout(Duration.ofSeconds(1));

        for (int thread = 0; thread < 2; thread++) {
            assertThatThrownBy(() -> as(waiting, term(2), () -> run(next, "SELECT 1")))
                    .hasMessageContainingAll("could still commit after 1 s", "not to end stale sessions");
        }
        assertThat(readAs(3)).isEmpty();

        assertEnded(frozen);
        assertRefused(() -> as(2, () -> run(next, "SELECT 1")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionThatIsBackInItsPoolIsNotEnded(boolean isClosedThroughStatement) throws Exception {
        as(1, () -> {
            Connection connection = old.getConnection();
            (isClosedThroughStatement ? connection.createStatement().getConnection() : used(connection)).close();
        });
        try (Connection request = old.getConnection()) {
            request.setAutoCommit(false);
            run(request, insert(1, "request"));

            as(2, () -> run(next, insert(2, "next")));

            request.commit();
        }
        assertThat(rig.authors()).containsExactly("request", "next");
    }

    @Test
    void eachObjectLeadsBackToTheOneThatHasProducedIt() throws Exception {
        as(1, () -> {
            try (Connection connection = old.getConnection()) {
                Identities.assertLeadBackTo(connection);
            }
        });
    }

    @Test
    void closingAStreamLeavesTheTransactionOpen() throws Exception {
        JdbcTemplate jdbc = new JdbcTemplate(old);
        as(
                1,
                () -> new TransactionTemplate(new JdbcTransactionManager(old)).executeWithoutResult(status -> {
                    jdbc.queryForStream("SELECT id FROM invoice", (row, index) -> index)
                            .close();
                    jdbc.update(insert(1, "old"));
                }));

        assertThat(rig.authors()).containsExactly("old");
    }

    private static Connection used(Connection connection) throws SQLException {
        run(connection, "SELECT 1");
        return connection;
    }

    @Test
    void anotherElectionHasItsOwnFence() throws Exception {
        try (Connection other =
                frozenInTransaction(SessionGuard.on(), StoppedTerm.of("bank", "b", 1), old, insert(1, "bank"))) {
            as(2, () -> run(next, insert(2, "shop")));
            as(3, () -> run(next, insert(3, "shop")));
            other.commit();
        }
        assertThat(rig.authors()).containsExactly("bank", "shop", "shop");
    }

    @Test
    void eachTenantHasItsOwnFenceAndItsTablesAreMade() throws Exception {
        String ash = createTenant();
        String birch = createTenant();
        Connection inAsh = SessionGuard.on().call(term(1), () -> writing(rig.pool(), ash));
        Connection inBirch = SessionGuard.on().call(term(1), () -> writing(rig.pool(), birch));

        as(2, () -> writing(next, ash).close());

        assertEnded(inAsh);
        inBirch.commit();
        inBirch.close();
        assertRefused(() -> as(1, () -> writing(old, ash)));
    }

    /**
     * Runs lasting work in a term that has ended, and gives it the later terms of its candidate, and of another one.
     */
    private static void outlasting(Outlasting work) throws Exception {
        try (InMemoryStore store = SimulatedStore.inMemory();
                Election own = Election.on(store.connect())
                        .name("shop")
                        .candidate("own")
                        .shutdownHook(false)
                        .join();
                Election other = Election.on(store.connect())
                        .name("shop")
                        .candidate("other")
                        .shutdownHook(false)
                        .join()) {
            Term first = endedTermOf(own);
            try (var _ = RunContext.current().enterLasting(first, Lasting.Kind.CALL);
                    var _ = SessionGuard.on().enter(first)) {
                work.run(later -> inTermOf(own, later), later -> inTermOf(other, later));
            }
        }
    }

    private interface Outlasting {
        void run(Consumer<Rig.Work> inOwnTerm, Consumer<Rig.Work> inOthersTerm) throws Exception;
    }

    private static Term endedTermOf(Election candidate) {
        try (Leadership led = candidate.lead().join()) {
            return led.term();
        }
    }

    private static void inTermOf(Election candidate, Rig.Work work) {
        FutureTask<Term> elsewhere = new FutureTask<>(() -> {
            Term term = endedTermOf(candidate);
            as(SessionGuard.on(), term, work);
            return term;
        });
        new Thread(elsewhere).start();
        assertThat(elsewhere).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void laterTermsOfItsCandidateInheritLastingWorkUntilAnotherInstanceComes() throws Exception {
        outlasting((own, other) -> {
            try (Connection open = old.getConnection()) {
                open.setAutoCommit(false);
                run(open, insert(1, "old"));
                own.accept(() -> run(next, insert(2, "heir")));
                own.accept(() -> run(next, insert(3, "heir")));
                open.commit();
            }
            Connection again = old.getConnection();
            run(again, insert(4, "old"));
            again.setAutoCommit(false);
            run(again, insert(5, "old"));

            other.accept(() -> run(next, "SELECT 1"));

            assertEnded(again);
            own.accept(() -> run(next, insert(6, "heir")));
            assertRefused(() -> run(old, insert(7, "old")));
        });

        assertThat(rig.authors()).containsExactly("old", "heir", "heir", "old", "heir");
    }

    @Test
    void anHeirInOneSchemaDoesNotOpenAnotherThatAnotherInstanceHasUsed() throws Exception {
        String ash = createTenant();
        String birch = createTenant();
        outlasting((own, other) -> {
            writing(old, ash).close();
            other.accept(() -> writing(next, birch).close());
            own.accept(() -> {
                writing(next, ash).close();
                writing(next, birch).close();
            });

            assertRefused(() -> writing(old, birch));
        });
    }

    private Connection writing(DataSource pool, String tenant) throws SQLException {
        Connection connection = pool.getConnection();
        enter(connection, tenant);
        connection.setAutoCommit(false);
        run(connection, insert(1, "someone"));
        return connection;
    }

    @Test
    void aNamedSchemaHasTheOneFenceOfAllTenants() throws Exception {
        SessionGuard guard = SessionGuard.on().schema('"' + createTenant() + '"');
        Connection inAsh = guard.call(term(1), () -> writing(old, createTenant()));

        as(guard, term(2), () -> run(next, "SELECT 1"));

        assertEnded(inAsh);
    }

    @Test
    void withoutItsTablesTheRunSaysWhatToDo() {
        assertThatThrownBy(() -> as(SessionGuard.on().createTables(false), term(1), () -> run(old, insert(1, "old"))))
                .hasMessageContainingAll("mandate_fence", "Create the guard's tables");
    }

    @Test
    void aPoolWithOtherDefaultsIsGuardedAndKeepsThem() throws Exception {
        DataSource pool = rig.pool(settings -> {
            settings.setAutoCommit(false);
            settings.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
        });
        List<String> session = run(pool, sessionQuery());
        as(1, () -> {
            try (Connection reading = pool.getConnection()) {
                reading.setReadOnly(true);
                run(reading, "SELECT author FROM invoice");
                assertThat(reading.getAutoCommit()).isFalse();
            }
            run(pool, insert(1, "uncommitted"));
            assertThat(run(pool, sessionQuery())).isEqualTo(session);
        });
        Connection frozen = frozenInTransaction(1, pool, insert(2, "old"));

        assertThat(readAs(2)).isEmpty();

        assertEnded(frozen);
    }

    @Test
    void aTermOfAnotherStoreIsRefusedUntilAMoveAndTheFormerStoreAfterIt() throws Exception {
        Term inFirst = ofCounter("shop", 1, 1, 50);
        as(SessionGuard.on(), inFirst, () -> run(old, insert(1, "first")));

        assertRefused(() -> as(SessionGuard.on(), ofCounter("shop", 2, 1, 60), () -> run(next, "SELECT 1")));
        as(SessionGuard.on(), ofCounter("shop", 3, 100, 101, "shop"), () -> run(next, insert(2, "moved")));

        assertRefused(() -> as(SessionGuard.on(), ofCounter("shop", 1, 1, 200), () -> run(old, "SELECT 1")));
    }

    @Test
    void aDatabaseOfAnotherStoreNamesTheRemediesAndLeavesTheTermItsOtherDatabases() throws Exception {
        String own = createTenant();
        as(SessionGuard.on(), ofCounter("shop", 1, 1, 50), () -> run(old, "SELECT 1"));
        Term refused = ofCounter("shop", 2, 1, 60);

        as(SessionGuard.on(), refused, () -> {
            assertThatThrownBy(() -> run(next, "SELECT 1"))
                    .hasMessageContainingAll("mandate.election", "mandate.guard.schema", "unguarded-data-sources");
            writing(rig.pool(), own).close();
        });

        assertThat(refused.ended()).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/spread-job"})
    void aMoveToAnotherNameShutsOutTheLeaderOfTheFormerName(String below) throws Exception {
        Term before = ofCounter("shop" + below, 1, 1, 50);
        Connection frozen = frozenInTransaction(SessionGuard.on(), before, old, insert(1, "old"));

        as(SessionGuard.on(), ofCounter("store" + below, 2, 100, 101, "shop", "store"), () -> run(next, "SELECT 1"));

        assertEnded(frozen);
        assertRefused(() -> as(SessionGuard.on(), before, () -> run(old, insert(1, "old"))));
        as(SessionGuard.on(), ofCounter("shop" + below, 3, 200, 201, "shop", "store"), () -> run(old, "SELECT 1"));
    }

    private static Term ofCounter(String election, int counter, long since, long token, String... names) {
        return StoppedTerm.of(
                election,
                "instance",
                token,
                new TermOrigin(token, TermOrigin.writer(counter, token), since, List.of(names)));
    }

    @Test
    void theLongestNameOfAnElectionHasAFence() throws Exception {
        String name = "e".repeat(256);
        as(SessionGuard.on(), StoppedTerm.of(name, "next", 2), () -> run(next, "SELECT 1"));

        assertRefused(() -> as(SessionGuard.on(), StoppedTerm.of(name, "old", 1), () -> run(old, "SELECT 1")));
    }

    @Test
    void aLockThatHasRunOutWithoutASuccessorGoesOnWithItsSession() throws Exception {
        TimedLock lock = lock(locks());
        lock.moveEnd(Instant.EPOCH);
        List<String> session = run(old, sessionQuery());

        as(SessionGuard.on(), lock.term(), () -> {
            run(old, insert(1, "late"));
            assertThat(run(old, sessionQuery())).isEqualTo(session);
        });

        assertThat(rig.authors()).containsExactly("late");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theNextHolderEndsTheTasksOfALockOnlyIfThatHadRunOut(boolean returnsInTime) throws Exception {
        TimedLocks locks = locks();
        TimedLock first = lock(locks);
        DataSource pool = rig.pool(settings -> settings.setMaximumPoolSize(2));
        Connection[] ofTask = new Connection[1];
        Callable<?> queued = SessionGuard.on().callWithinLock(first.term(), () -> {
            ofTask[0] = frozenInTransaction(SessionGuard.on(), first.term(), pool, insert(1, "running"));
            if (!returnsInTime) {
                first.moveEnd(Instant.EPOCH);
            }
            return SessionGuard.handOver(() -> run(pool, insert(2, "queued")));
        });
        first.release(Instant.EPOCH);

        as(SessionGuard.on(), lock(locks).term(), () -> run(next, "SELECT 1"));

        if (returnsInTime) {
            ofTask[0].commit();
            ofTask[0].close();
            queued.call();
            assertThat(rig.authors()).containsExactly("running", "queued");
        } else {
            assertEnded(ofTask[0]);
            assertRefused(queued::call);
        }
    }

    private static TimedLocks locks() {
        return TimedLocks.on(
                SimulatedStore.inMemory().connect(), "joblock", "host", InstantSource.system(), Duration.ofMinutes(1));
    }

    private static TimedLock lock(TimedLocks locks) {
        return locks.tryAcquire("bill", Instant.now().plusSeconds(3_600)).orElseThrow();
    }

    @Test
    void nestedTermsEachFence() throws Exception {
        for (String election : List.of("outer", "inner")) {
            long token = election.equals("outer") ? 1 : 3;
            Connection frozen = SessionGuard.on()
                    .call(
                            StoppedTerm.of("outer", "old", token),
                            () -> frozenInTransaction(
                                    SessionGuard.on(), StoppedTerm.of("inner", "old", token), old, insert(1, "old")));

            as(SessionGuard.on(), StoppedTerm.of(election, "next", token + 1), () -> run(next, "SELECT 1"));

            assertEnded(frozen);
        }
    }
}
