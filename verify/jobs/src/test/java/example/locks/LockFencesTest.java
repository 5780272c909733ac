package example.locks;

import static java.sql.Connection.TRANSACTION_READ_COMMITTED;
import static java.sql.Connection.TRANSACTION_REPEATABLE_READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import example.jobs.Database;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.job.Unguarded;
import io.mandate.spring.boot.CurrentTerm;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.StatementCallback;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** What commits under {@code @WithLock}, with two instances on one database. */
@Tag("servers")
@Timeout(120)
@ParameterizedClass
@EnumSource
@SuppressWarnings("NullAway.Init")
class LockFencesTest {
    private static InMemoryStore store;
    private static Branch first;
    private static Branch second;
    private static int lastId;

    @Parameter
    Database database;

    private final int id = ++lastId;
    private final int other = ++lastId;

    @BeforeParameterizedClassInvocation
    static void start(Database database) {
        String url = database.create();
        store = SimulatedStore.inMemory();
        first = new Branch(url, store);
        second = new Branch(url, store);
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        first.close();
        second.close();
        store.close();
    }

    @BeforeEach
    void open() {
        first.jdbc.update("INSERT INTO account (id, balance) VALUES (?, 0), (?, 0)", id, other);
    }

    /** The second instance gets the lock and adds 10, while the first one believes that it still has it. */
    private void whileReplaced(Runnable late) {
        first.loseUnnoticed(id, store);
        try {
            bySecond(() -> second.add(id, 10));
            late.run();
        } finally {
            first.store.resume();
        }
    }

    private void bySecond(Runnable work) {
        CompletableFuture.runAsync(() -> second.locks.inTransaction(id, work), Thread::startVirtualThread)
                .join();
    }

    private void addAcrossAFreeze() {
        int before = first.balance(id);
        whileReplaced(() -> first.store(id, before + 100));
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "of the caller", "within the method", "inner"})
    void aFrozenHolderLosesNoUpdateAndBlocksNobody(String transaction) {
        assumeTrue(database != Database.H2, "H2 ends no session");
        Runnable call = switch (transaction) {
            case "own" -> () -> first.locks.inTransaction(id, this::addAcrossAFreeze);
            case "of the caller" -> () -> first.inTransaction(-1, () -> first.locks.alone(id, this::addAcrossAFreeze));
            case "within the method" ->
                () -> first.locks.alone(id, () -> first.inTransaction(-1, this::addAcrossAFreeze));
            default -> () -> first.locks.inTransaction(id, () -> first.locks.apart(this::addAcrossAFreeze));
        };

        assertThat(catchThrowable(call::run)).isNotNull();
        assertThat(first.balance(id)).isEqualTo(10);
    }

    @Test
    void aHolderThatIsFrozenInAnInnerTransactionBlocksNoRow() {
        assumeTrue(database != Database.H2, "H2 ends no session");
        Runnable frozen = () -> {
            first.store(id, 100);
            whileReplaced(() -> {});
        };

        assertThat(catchThrowable(() -> first.locks.inTransaction(id, () -> {
                    first.balance(other);
                    first.locks.apart(frozen);
                })))
                .isNotNull();
        assertThat(first.balance(id)).isEqualTo(10);
    }

    @Test
    void theInnerTransactionOfAFrozenHolderIsEndedAlthoughItsOuterOneHasFailed() {
        assumeTrue(database == Database.POSTGRESQL, "only there a failure releases the transaction's rows");
        bySecond(() -> second.add(id, 1));

        assertThat(catchThrowable(() -> first.locks.inTransaction(id, () -> {
                    assertThatThrownBy(() -> first.jdbc.execute("SELECT 1 / 0")).hasMessageContaining("zero");
                    first.locks.apart(() -> {
                        first.store(id, 100);
                        whileReplaced(() -> {});
                    });
                })))
                .isNotNull();
        assertThat(first.balance(id)).isEqualTo(11);
    }

    @Test
    void aTransactionOfPlainJdbcPassesTheFenceBeforeItsFirstRead() {
        assumeTrue(database != Database.H2, "H2 ends no session");
        try (Connection own = Objects.requireNonNull(first.jdbc.getDataSource()).getConnection()) {
            own.setAutoCommit(false);
            JdbcTemplate plain = new JdbcTemplate(new SingleConnectionDataSource(own, true));
            first.locks.alone(id, () -> {
                plain.queryForList("SELECT balance FROM account WHERE id = ? FOR UPDATE", id);
                whileReplaced(() -> {});
            });
            var _ = catchThrowable(own::rollback);
        } catch (SQLException ofEndedSession) { // Closing it fails too.
        }
        assertThat(first.balance(id)).isEqualTo(10);
    }

    @Test
    void aHolderThatWasReplacedBeforeItsFirstStatementIsRefusedEvenIfItCatchesThat() {
        assertThatThrownBy(() -> first.locks.inTransaction(
                        id,
                        () -> whileReplaced(() -> assertThatThrownBy(() -> first.store(id, 100))
                                .isInstanceOf(StaleTokenException.class))))
                .hasStackTraceContaining("with-lock/account/" + id);
        assertThat(first.balance(id)).isEqualTo(10);
    }

    @Test
    void withoutTheGuardTheUpdateIsLost() {
        assumeTrue(database == Database.POSTGRESQL);
        first.locks.unguarded(id, this::addAcrossAFreeze);

        assertThat(first.balance(id)).isEqualTo(100);
    }

    @Test
    void aPassedHoldLimitFailsWritesAndLetsReadsPass() {
        first.locks.brief(() -> {
            CurrentTerm.get().ended().toCompletableFuture().join();
            assertThat(first.balance(id)).isZero();
            assertThatThrownBy(() -> first.store(id, 1)).hasMessageContaining("holdLimit");
            assertThatThrownBy(() -> first.inTransaction(-1, () -> first.store(id, 1)))
                    .hasMessageContaining("holdLimit");
            Unguarded.run(() -> first.store(other, 1));
        });

        assertThat(List.of(first.balance(id), first.balance(other))).containsExactly(0, 1);
    }

    @Test
    void aPassedHoldLimitFailsWritesThroughResultSetsAndMetadata() {
        StatementCallback<Boolean> throughRow = plain -> {
            try (Statement updatable = plain.getConnection()
                            .createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
                    ResultSet row = updatable.executeQuery("SELECT id, balance FROM account WHERE id = " + id)) {
                row.next();
                row.updateInt(2, 1);
                row.updateRow();
                return true;
            }
        };
        StatementCallback<Boolean> throughMetadata = plain -> {
            try (Statement other =
                    plain.getConnection().getMetaData().getConnection().createStatement()) {
                return other.execute("UPDATE account SET balance = 2 WHERE id = " + id);
            }
        };

        first.locks.brief(() -> {
            CurrentTerm.get().ended().toCompletableFuture().join();
            assertThat(List.of(throughRow, throughMetadata))
                    .allSatisfy(write ->
                            assertThatThrownBy(() -> first.jdbc.execute(write)).hasMessageContaining("holdLimit"));
        });

        assertThat(first.balance(id)).isZero();
    }

    @Test
    void anOutdatedSnapshotFailsWithTheRemedy() {
        assumeTrue(database != Database.H2, "H2 has a snapshot for each table");
        assertThatThrownBy(() -> first.inTransaction(TRANSACTION_REPEATABLE_READ, () -> {
                    first.balance(id);
                    bySecond(() -> second.add(id, 10));
                    first.locks.alone(id, () -> first.add(id, 100));
                }))
                .isInstanceOf(ConcurrencyFailureException.class)
                .hasMessageContaining("take all locks before the first read");
        assertThat(first.balance(id)).isEqualTo(10);
    }

    @Test
    void distinctKeysDoNotConflictAtSerializable() {
        // The first round creates the fences, and the second takes them over.
        for (int offset : List.of(0, -1_000)) {
            CyclicBarrier both = new CyclicBarrier(2);
            Stream.of(id, other)
                    .map(key -> CompletableFuture.runAsync(
                            () -> first.locks.serializable(key, () -> {
                                first.jdbc.update("INSERT INTO account (id, balance) VALUES (?, 0)", offset - key);
                                assertThat(catchThrowable(() -> both.await(1, TimeUnit.MINUTES)))
                                        .isNull();
                            }),
                            Thread::startVirtualThread))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    @Test
    void innerTransactionsSavepointsAndSettingsWorkAsWithoutTheGuard() {
        first.locks.inTransaction(id, () -> {
            if (database == Database.POSTGRESQL) {
                first.jdbc.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
            }
            first.jdbc.execute((ConnectionCallback<Boolean>) connection -> {
                Savepoint before = connection.setSavepoint();
                first.add(id, 5);
                connection.rollback(before);
                return true;
            });
            first.add(id, 1);
            first.locks.apart(() -> first.add(other, 2));
            first.context.getBean(TransactionalGuards.class).of("own-" + id).fence(CurrentTerm.get());
        });
        first.inTransaction(-1, () -> {
            try (Stream<Integer> rows =
                    first.jdbc.queryForStream("SELECT id FROM account", (row, n) -> row.getInt(1))) {
                assertThat(rows.toList()).contains(id);
            }
            first.add(id, 1);
        });

        assertThat(List.of(first.balance(id), first.balance(other))).containsExactly(2, 2);
    }

    @Test
    void anEntityFromBeforeTheLockGetsTheLastHoldersWrite() {
        Runnable add = () -> first.entities.find(Account.class, id).balance += 100;
        first.inView(() -> {
            first.entities.find(Account.class, id);
            bySecond(() -> second.add(id, 10));
            first.locks.inTransaction(id, add);
        });
        first.inTransaction(TRANSACTION_READ_COMMITTED, () -> {
            first.entities.find(Account.class, id);
            bySecond(() -> second.add(id, 10));
            first.locks.alone(id, add);
        });

        assertThat(first.balance(id)).isEqualTo(220);
    }

    @Test
    void anEntityThatCannotBeRefreshedFailsOnlyTheTransactionThatUsesIt() {
        for (int used : List.of(id, other)) {
            Throwable failure = catchThrowable(() -> first.inView(() -> {
                first.entities.find(Account.class, other);
                bySecond(() -> second.entities.find(Account.class, other).tags.add("for " + used));
                first.locks.inTransaction(id, () -> first.entities.find(Account.class, used).balance++);
            }));
            assertThat(failure == null ? null : failure.getClass())
                    .isEqualTo(used == id ? null : ConcurrencyFailureException.class);
        }

        assertThat(List.of(first.balance(id), first.balance(other))).containsExactly(1, 0);
    }
}
