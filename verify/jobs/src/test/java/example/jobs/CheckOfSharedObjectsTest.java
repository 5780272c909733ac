package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.RunWork;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.Pieces;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.spring.boot.test.JobChecks;
import io.mandate.testkit.job.CheckedJob;
import io.mandate.testkit.job.JobCheck;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** What the check says about jobs that keep state in memory, which its leader and its successor share. */
@Tag("slow")
@Timeout(600)
class CheckOfSharedObjectsTest {
    private static final String UNBILLED =
            "SELECT id FROM customer WHERE id NOT IN (SELECT customer FROM invoice) ORDER BY id";

    /** The ways in which applications keep two runs from overlapping. */
    enum Exclusion {
        FLAG,
        FLAG_THAT_THROWS,
        MONITOR,
        SEMAPHORE
    }

    @AutoClose
    private final HikariDataSource pool = new HikariDataSource();

    private final JobCheck check = new JobCheck();
    private final WatchedDataSource database = JdbcJob.watch(check.observe(pool));
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final Semaphore permit = new Semaphore(1);
    private final Set<Object> done = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void createTables() {
        pool.setJdbcUrl(Database.POSTGRESQL.create());
        pool.setMinimumIdle(2);
        jdbc.execute("CREATE TABLE customer (id INT); INSERT INTO customer VALUES (1), (2)");
        jdbc.execute("CREATE TABLE invoice (customer INT)");
    }

    private Object alone(Exclusion exclusion, Callable<?> work) throws Exception {
        if (exclusion == Exclusion.MONITOR) {
            synchronized (this) {
                return work.call();
            }
        } else if (exclusion == Exclusion.SEMAPHORE) {
            permit.acquire();
        } else if (!permit.tryAcquire()) {
            if (exclusion == Exclusion.FLAG_THAT_THROWS) {
                throw new IllegalStateException("it is running");
            }
            return false;
        }
        try {
            return work.call();
        } finally {
            permit.release();
        }
    }

    private boolean billUnbilled() {
        jdbc.queryForList(UNBILLED, Integer.class).forEach(id -> jdbc.update("INSERT INTO invoice VALUES (?)", id));
        return true;
    }

    private static int bill(Connection connection, String customers) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeQuery("SELECT count(*) FROM customer").next();
            return statement.executeUpdate("INSERT INTO invoice VALUES " + customers);
        }
    }

    private void setUp() {
        done.clear();
        jdbc.update("DELETE FROM invoice");
    }

    private void assertBilledOnce() {
        assertThat(jdbc.queryForList("SELECT customer FROM invoice ORDER BY 1", Integer.class))
                .containsExactly(1, 2);
    }

    private void verify(RunWork job) {
        check.verify(job, this::setUp, this::assertBilledOnce);
    }

    private AbstractThrowableAssert<?, ?> assertUnjudged(RunWork job) {
        return assertThatThrownBy(() -> verify(job))
                .hasMessageStartingWith("cannot judge job 'checked'")
                .hasMessageContaining("CheckedJob.perInstance");
    }

    @ParameterizedTest
    @EnumSource
    void anUnguardedJobThatExcludesItsSuccessorCannotBeJudged(Exclusion exclusion) {
        boolean waits = exclusion == Exclusion.MONITOR || exclusion == Exclusion.SEMAPHORE;

        assertUnjudged(run -> alone(exclusion, this::billUnbilled))
                .hasMessageContaining(waits ? "waits for something outside" : "leaves out \"SELECT id FROM customer");
    }

    @ParameterizedTest
    @EnumSource
    void aGuardedJobThatExcludesItsSuccessorPasses(Exclusion exclusion) {
        verify(JdbcJob.guarded(
                "bill", database, (connection, slot) -> alone(exclusion, () -> bill(connection, "(1), (2)"))));
    }

    @Test
    void aFlagMayBeAroundPiecesOrWithinThem() {
        verify(JdbcJob.guardedInPieces(
                "around",
                database,
                (pieces, slot) -> alone(Exclusion.FLAG, () -> {
                    jdbc.update("UPDATE customer SET id = id");
                    List.of("(1)", "(2)").forEach(id -> pieces.once(id, connection -> bill(connection, id)));
                    return true;
                })));
        verify(JdbcJob.guardedInPieces(
                "within",
                database,
                (pieces, slot) -> List.of("(1)", "(2)")
                        .forEach(id ->
                                pieces.once(id, connection -> alone(Exclusion.FLAG, () -> bill(connection, id))))));
    }

    @Test
    void aGuardDoesNotVouchForAWriteOnAThreadOfTheJobsOwn() {
        assertUnjudged(
                JdbcJob.guarded("bill", database, (connection, slot) -> alone(Exclusion.FLAG, this::billOnOwnThread)));
    }

    /** The thread inherits no guard, like one that is older than the run. */
    private boolean billOnOwnThread() {
        return CompletableFuture.supplyAsync(
                        this::billUnbilled, task -> new Thread(null, task, "own", 0, false).start())
                .join();
    }

    @Test
    void aJobAsItIsPassesWithAFlagUnlessAWriteLeavesItsGuard() {
        SessionGuard guard = SessionGuard.on(database);

        check.verifyFence(
                guard.around(run -> alone(Exclusion.FLAG, this::billUnbilled)), this::setUp, this::assertBilledOnce);

        assertThatThrownBy(() -> check.verifyFence(
                        guard.around(run -> alone(
                                Exclusion.FLAG,
                                () -> jdbc.update("UPDATE customer SET id = id") > 0 && billOnOwnThread())),
                        this::setUp,
                        this::assertBilledOnce))
                .hasMessageStartingWith("cannot judge");
    }

    @Test
    void aFlagAfterAQueryAndAFlagForEachCustomerAreNoticed() {
        assertUnjudged(run -> {
            List<Integer> due = jdbc.queryForList(UNBILLED, Integer.class);
            alone(Exclusion.FLAG, () -> due.stream().mapToInt(this::insert).sum());
        });
        assertUnjudged(run -> jdbc.queryForList(UNBILLED, Integer.class).forEach(id -> {
            if (done.add(id)) {
                try {
                    insert(id);
                } finally {
                    done.remove(id);
                }
            }
        }));
    }

    @Test
    void neitherTheClockNorANoteOfTheSkipHidesAFlag() {
        assertUnjudged(run -> {
            jdbc.queryForObject("SELECT now()", OffsetDateTime.class);
            if (alone(Exclusion.FLAG, this::billUnbilled).equals(false)) {
                jdbc.update("UPDATE customer SET id = id");
            }
        });
    }

    @Test
    void aStoredTimeAndTextsWithChangingLiteralsRaiseNoDoubt() {
        jdbc.execute("CREATE UNIQUE INDEX ON invoice (customer)");
        jdbc.execute("CREATE TABLE billed (slot TIMESTAMPTZ); INSERT INTO billed VALUES ('2000-01-01')");

        verify(run -> {
            if (jdbc.queryForObject("SELECT slot FROM billed", OffsetDateTime.class)
                    .toInstant()
                    .isBefore(run.slot())) {
                jdbc.update("INSERT INTO invoice VALUES (1), (2) ON CONFLICT DO NOTHING -- " + run.attempt());
                jdbc.update("UPDATE billed SET slot = '" + run.slot() + "'");
            }
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRESQL"})
    void theStarterJudgesAFlagByTheGuardOfItsJob(Database database) {
        try (Shop shop = new Shop(database)) {
            Consumer<Pieces> body = none -> {
                if (permit.tryAcquire()) {
                    try {
                        if (shop.billed().isEmpty()) {
                            shop.save(1);
                        }
                    } finally {
                        permit.release();
                    }
                }
            };

            shop.verify("jpa", body, 1);
            shop.verify("as-it-is", body, 1);
            assertThatThrownBy(() -> shop.verify("catching-up", body, 1)).hasMessageStartingWith("cannot judge");
        }
    }

    @Test
    void theStarterTakesTheUsersWordThatAnInboxIsShared() {
        try (Shop shop = new Shop(Database.H2)) {
            Consumer<Pieces> body = none -> {
                if (!done.contains("message")) {
                    shop.billed();
                    shop.jdbc.update("MERGE INTO invoice (id, customer) VALUES (1, 1)");
                    done.add("message");
                }
            };
            shop.context.getBean(Shop.Jobs.class).body = body;
            JobChecks checks = shop.context.getBean(JobChecks.class);
            Executable setUp = () -> {
                done.clear();
                shop.jdbc.update("DELETE FROM invoice");
            };
            Executable once = () -> assertThat(shop.billed()).containsExactly(1);

            assertThatThrownBy(() -> checks.verify("catching-up", setUp, once))
                    .hasMessageContaining("JobChecks.verifyStateless");
            checks.verifyStateless("catching-up", setUp, once);
        }
    }

    private int insert(int customer) {
        return jdbc.update("INSERT INTO invoice VALUES (?)", customer);
    }

    /** A fence does not keep a real successor from repeating a write that has committed. */
    @Test
    void aCacheOfDoneWorkCannotStandInForARecord() {
        JdbcGuard guard =
                JdbcGuard.on(database.unwatched()).resource("invoices").build();
        guard.createTables();

        assertUnjudged(run -> List.of("(1)", "(2)").forEach(id -> {
            if (!done.contains(id)) {
                guard.update(run.term(), connection -> bill(connection, id));
                done.add(id);
            }
        }));
    }

    @Test
    void aGuardedJobWithACacheIsJudgedWithAnObjectForEachInstance() {
        assertUnjudged(rememberingSlots()).hasMessageContaining("With shared objects, job 'checked' has the wrong");

        check.verify(CheckedJob.perInstance(this::rememberingSlots), this::setUp, this::assertBilledOnce);
    }

    private RunWork rememberingSlots() {
        Set<Instant> begun = ConcurrentHashMap.newKeySet();
        return JdbcJob.guarded("bill", database, (connection, slot) -> {
            if (begun.add(slot)) {
                bill(connection, "(1), (2)");
            }
        });
    }

    @Test
    void anUnguardedJobFailsWithAFlagForEachInstance() {
        CheckedJob job = CheckedJob.perInstance(() -> {
            Object own = new Object();
            return run -> {
                synchronized (own) {
                    billUnbilled();
                }
            };
        });

        assertThatThrownBy(() -> check.verify(job, this::setUp, this::assertBilledOnce))
                .hasMessageStartingWith("job 'checked' has the wrong effect if its leader is paused");
    }

    @Test
    void idempotentWritesPassWhateverHoldsTheSuccessorBack() {
        jdbc.execute("CREATE UNIQUE INDEX ON invoice (customer)");
        String upsert = "INSERT INTO invoice VALUES (?) ON CONFLICT DO NOTHING";

        verify(run ->
                alone(Exclusion.FLAG, () -> jdbc.batchUpdate(upsert, List.of(new Object[] {1}, new Object[] {2}))));
        verify(run -> List.of(1, 2).stream().filter(id -> !done.contains(id)).forEach(id -> {
            jdbc.update(upsert, id);
            done.add(id);
        }));
    }

    @Test
    void aBatchThatIsNotIdempotentDoesNotPassBehindACache() {
        assertUnjudged(run -> alone(Exclusion.FLAG, () -> {
            if (!done.contains(run.slot())) {
                jdbc.batchUpdate("INSERT INTO invoice VALUES (?)", List.of(new Object[] {1}, new Object[] {2}));
            }
            return done.add(run.slot());
        }));
    }

    @Test
    void aSuccessorThatTheDatabaseSendsAwayRaisesNoDoubt() {
        verify(run -> {
            try (Connection connection = database.getConnection();
                    Statement statement = connection.createStatement()) {
                connection.setAutoCommit(false);
                var lock = statement.executeQuery("SELECT pg_try_advisory_xact_lock(1)");
                if (lock.next() && lock.getBoolean(1)) {
                    statement.executeUpdate("INSERT INTO invoice " + UNBILLED);
                }
                connection.commit();
            }
        });
    }

    @Test
    void aCacheOfQueriesRaisesNoDoubt() {
        jdbc.execute("CREATE UNIQUE INDEX ON invoice (customer)");

        verify(run -> {
            if (done.add("prices")) {
                jdbc.queryForList("SELECT * FROM customer");
            }
            jdbc.update("INSERT INTO invoice SELECT id FROM customer ON CONFLICT DO NOTHING");
        });
    }
}
