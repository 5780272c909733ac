package io.mandate.election.guard.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.guard.FixedTerm;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.internal.jdbc.sql.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** An operation is done once, however often and by whichever leader it is requested. */
@ParameterizedClass
@MethodSource("io.mandate.election.guard.jdbc.Setting#all")
@Tag("integration")
@Timeout(120)
class OperationTest {
    private static final Term TERM = FixedTerm.of(1);

    private final Setting setting;
    private final DataSource dataSource;
    private final AtomicInteger runs = new AtomicInteger();

    OperationTest(Setting setting) throws SQLException {
        this.setting = setting;
        this.dataSource = setting.database().empty();
        Database.execute(dataSource, "CREATE TABLE effect (run BIGINT NOT NULL)");
        guard(dataSource).build().createTables();
    }

    private JdbcGuardBuilder guard(DataSource over) {
        return JdbcGuard.on(over).resource("invoices").isolation(setting.isolation());
    }

    private String effect(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            int run = runs.incrementAndGet();
            statement.execute("INSERT INTO effect VALUES (" + run + ")");
            return "result of run " + run;
        }
    }

    private long rows(String table) throws SQLException {
        return Database.number(dataSource, "SELECT COUNT(*) FROM " + table);
    }

    @Test
    void aRetryAndTheNextLeaderGetTheFirstResult() throws SQLException {
        JdbcGuard guard = guard(dataSource).build();
        assertThat(guard.once(TERM, "invoice-2026-11", this::effect)).isEqualTo("result of run 1");
        assertThat(guard.once(TERM, "invoice-2026-11", this::effect)).isEqualTo("result of run 1");
        assertThat(guard(dataSource).build().once(FixedTerm.of(2), "invoice-2026-11", this::effect))
                .isEqualTo("result of run 1");
        assertThat(guard.once(FixedTerm.of(2), "Invoice-2026-11", this::effect)).isEqualTo("result of run 2");
        assertThat(rows("effect")).isEqualTo(2);
    }

    /** Who was told a result acts on it; a leader before must not change what it rests on. */
    @Test
    void alsoARepeatedOperationAdvancesTheFence() throws SQLException {
        JdbcGuard guard = guard(dataSource).build();
        guard.once(TERM, "a", this::effect);
        guard.once(FixedTerm.of(2), "a", this::effect);
        assertThatThrownBy(() -> guard.once(FixedTerm.of(1), "a", this::effect))
                .isInstanceOf(StaleTokenException.class);
    }

    @Test
    void anOperationOfTheSameNameOfAnotherResourceIsAnotherOne() throws SQLException {
        guard(dataSource).build().once(TERM, "a", this::effect);
        assertThat(guard(dataSource).resource("orders").build().once(TERM, "a", this::effect))
                .isEqualTo("result of run 2");
    }

    @Test
    void ofManyAtTheSameTimeOneRuns() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            guard(dataSource).build().once(TERM, "before", connection -> "");
            List<Future<String>> results = new ArrayList<>();
            for (int caller = 0; caller < 4; caller++) {
                results.add(threads.submit(() -> guard(dataSource).build().once(TERM, "a", this::effect)));
            }
            String first = results.get(0).get();
            for (Future<String> result : results) {
                assertThat(result.get()).isEqualTo(first);
            }
            assertThat(rows("effect")).isOne();
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void aLostAnswerToTheCommitIsResolvedByRepeating() throws SQLException {
        AtomicBoolean lose = new AtomicBoolean(true);
        DataSource losing = new SpiedDataSource(dataSource, new SpiedDataSource.Spy() {
            @Override
            public void after(String what) throws SQLException {
                if (what.equals("commit") && lose.getAndSet(false)) {
                    throw new SQLException("connection reset", "08006");
                }
            }
        });
        JdbcGuard guard = guard(losing).build();
        assertThatThrownBy(() -> guard.once(TERM, "a", this::effect))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("the connection broke during the commit");
        assertThat(guard.once(TERM, "a", this::effect)).isEqualTo("result of run 1");
        assertThat(rows("effect")).isOne();
    }

    @Test
    void afterAFailureTheOperationRunsAgain() throws SQLException {
        JdbcGuard guard = guard(dataSource).build();
        assertThatThrownBy(() -> guard.once(TERM, "a", connection -> {
                    effect(connection);
                    throw new IllegalStateException("no paper");
                }))
                .hasMessage("no paper");
        assertThat(guard.once(TERM, "a", this::effect)).isEqualTo("result of run 2");
        assertThat(rows("effect")).isOne();
    }

    @Test
    void noMoreThanTheRetentionsCountIsKept() throws SQLException {
        JdbcGuard guard = guard(dataSource).retention(Duration.ofDays(1), 5).build();
        for (int operation = 1; operation <= 12; operation++) {
            guard.once(TERM, "operation-" + operation, this::effect);
        }
        assertThat(rows("mandate_operation")).isEqualTo(5);
        assertThat(guard.once(TERM, "operation-8", this::effect)).isEqualTo("result of run 8");
        assertThat(guard.once(TERM, "operation-7", this::effect)).isEqualTo("result of run 13");
    }

    @Test
    void whatIsOlderThanTheRetentionIsDeleted() throws SQLException {
        JdbcGuard guard = guard(dataSource).retention(Duration.ofHours(1), 100).build();
        for (int operation = 1; operation <= 3; operation++) {
            guard.once(TERM, "operation-" + operation, this::effect);
        }
        Database.execute(
                dataSource,
                "UPDATE mandate_operation SET recorded_millis = recorded_millis - 3600001 WHERE operation_number < 3");
        guard.once(TERM, "operation-4", this::effect);
        assertThat(rows("mandate_operation")).isEqualTo(2);
        assertThat(guard.once(TERM, "operation-3", this::effect)).isEqualTo("result of run 3");
    }

    private void letDaysPass(int days) throws SQLException {
        Database.execute(
                dataSource, "UPDATE mandate_operation SET recorded_millis = recorded_millis - " + days * 86_400_000L);
    }

    /** A resource of its own, because this process remembers the longest retention of each. */
    private JdbcGuard keeping(String resource, int days, int count) {
        return guard(dataSource)
                .resource(resource)
                .retention(Duration.ofDays(days), count)
                .build();
    }

    @Test
    void anOperationIsKeptAsLongAsItsOwnGuardSays() throws SQLException {
        JdbcGuard monthly = keeping("by age", 400, 5);
        JdbcGuard frequent = keeping("by age", 7, 5);
        monthly.once(TERM, "november", this::effect);
        for (int operation = 1; operation <= 8; operation++) {
            frequent.once(TERM, "reminder " + operation, this::effect);
        }
        assertThat(rows("mandate_operation")).isEqualTo(1 + 5);

        letDaysPass(8);
        frequent.once(TERM, "reminder 9", this::effect);
        assertThat(rows("mandate_operation")).isEqualTo(2);
        assertThat(monthly.once(TERM, "november", this::effect)).isEqualTo("result of run 1");

        letDaysPass(393);
        frequent.once(TERM, "reminder 10", this::effect);
        assertThat(monthly.once(TERM, "november", this::effect)).isEqualTo("result of run 12");
    }

    @Test
    void aSmallerCountLeavesOtherGuardsTheirOperationsAndIsKeptBehindThem() throws SQLException {
        JdbcGuard many = keeping("by count", 7, 1_000);
        JdbcGuard few = keeping("by count", 7, 2);
        try (Transaction transaction =
                Transaction.begin(dataSource, setting.isolation().level())) {
            for (int operation = 1; operation <= 220; operation++) {
                JdbcGuard guard = operation <= 120 ? many : few;
                guard.once(TERM, transaction.connection(), "operation " + operation, connection -> "");
            }
            transaction.commit();
        }

        assertThat(rows("mandate_operation WHERE operation_number <= 120")).isEqualTo(120);
        assertThat(rows("mandate_operation WHERE operation_number > 120")).isBetween(2L, 10L);
    }

    @Test
    void anOperationOfAnEarlierReleaseGetsTheLongestRetentionOfTheResource() throws SQLException {
        Database.execute(
                dataSource,
                "INSERT INTO mandate_operation VALUES ('upgraded', 'november', 1, 1, " + System.currentTimeMillis()
                        + ", 'earlier')");
        JdbcGuard monthly = keeping("upgraded", 400, 100);
        JdbcGuard frequent = keeping("upgraded", 7, 1);
        letDaysPass(8);

        frequent.once(TERM, "reminder 1", this::effect);
        assertThat(monthly.once(TERM, "november", this::effect)).isEqualTo("earlier");

        letDaysPass(393);
        frequent.once(TERM, "reminder 2", this::effect);
        assertThat(monthly.once(TERM, "november", this::effect)).isEqualTo("result of run 3");
    }

    @Test
    void anOperationWithinAnotherIsRecordedToo() throws SQLException {
        JdbcGuard guard = guard(dataSource).build();
        JdbcGuard other = guard(dataSource).build();

        guard.once(TERM, "batch", lent -> {
            guard.once(TERM, lent, "item 1", same -> other.once(TERM, same, "part", this::effect));
            return other.once(TERM, lent, "item 2", this::effect);
        });

        assertThat(rows("mandate_operation")).isEqualTo(4);
        assertThat(guard.once(TERM, "item 1", this::effect)).isEqualTo("result of run 1");
        assertThat(guard.once(TERM, "batch", this::effect)).isEqualTo("result of run 2");
    }

    @Test
    void anOperationWithinItselfIsRefused() throws SQLException {
        JdbcGuard guard = guard(dataSource).build();
        for (JdbcGuard inner : List.of(guard, guard(dataSource).build())) {
            assertThatThrownBy(() -> guard.once(TERM, "a", lent -> inner.once(TERM, lent, "a", this::effect)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("operation 'a' of invoices began within itself");
        }
        assertThat(rows("effect")).isZero();
    }

    @Test
    void aBacklogIsDeletedInSmallBatches() throws SQLException {
        StringBuilder backlog = new StringBuilder("INSERT INTO mandate_operation VALUES ");
        for (int number = 1; number <= 250; number++) {
            backlog.append(number == 1 ? "" : ", ")
                    .append("('invoices', 'old-" + number + "', " + number + ", 1, 0, '')");
        }
        Database.execute(dataSource, backlog.toString());
        JdbcGuard guard = guard(dataSource).build();
        guard.once(TERM, "a", this::effect);
        assertThat(rows("mandate_operation")).isEqualTo(151);
        guard.once(TERM, "b", this::effect);
        assertThat(rows("mandate_operation")).isEqualTo(52);
        guard.once(TERM, "c", this::effect);
        assertThat(rows("mandate_operation")).isEqualTo(3);
    }

    @Test
    void idsAndResultsOutOfBoundsAreRefusedWithTheBound() throws SQLException {
        JdbcGuard guard = guard(dataSource).build();
        assertThatThrownBy(() -> guard.once(TERM, "x".repeat(201), this::effect))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("201 characters, not between 1 and 200");
        assertThatThrownBy(() -> guard.once(TERM, "", this::effect)).hasMessageContaining("0 characters");
        assertThatThrownBy(() -> guard.once(TERM, "a ", this::effect)).hasMessageContaining("space");
        assertThatThrownBy(() -> guard.once(TERM, "a\nb", this::effect)).hasMessageContaining("control character");
        assertThat(runs).hasValue(0);
        assertThatThrownBy(() -> guard.once(TERM, "a", connection -> effect(connection) + "ü".repeat(2_046)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("more than 4096");
        assertThatThrownBy(() -> guard.once(TERM, "a", connection -> effect(connection) + "\0"))
                .hasMessageContaining("code 0");
        assertThat(rows("effect")).isZero();
        String largest = "ü".repeat(2_048);
        assertThat(guard.once(TERM, "x".repeat(200), connection -> largest)).isEqualTo(largest);
        assertThat(guard.once(TERM, "x".repeat(200), connection -> "")).isEqualTo(largest);
        assertThat(guard.once(TERM, "empty", connection -> "")).isEmpty();
    }

    @Test
    void anOperationThatReturnsNothingIsDoneOnceToo() {
        JdbcGuard guard = guard(dataSource).build();
        @SuppressWarnings("NullAway") // Callers without a checker do so.
        GuardedWork<Connection, String> returnsNull = connection -> {
            runs.incrementAndGet();
            return null;
        };

        assertThat(guard.once(TERM, "null", returnsNull)).isEmpty();
        assertThat(guard.once(TERM, "null", returnsNull)).isEmpty();
        guard.runOnce(TERM, "void", connection -> runs.incrementAndGet());
        guard.runOnce(TERM, "void", connection -> runs.incrementAndGet());

        assertThat(runs).hasValue(2);
    }

    @Test
    void anUpdateWithoutAResultRunsEachTimeUnlessItsTermIsStale() throws SQLException {
        JdbcGuard guard = guard(dataSource).build();
        guard.runUpdate(FixedTerm.of(2), this::effect);
        guard.runUpdate(FixedTerm.of(2), this::effect);

        assertThatThrownBy(() -> guard.runUpdate(FixedTerm.of(1), this::effect))
                .isInstanceOf(StaleTokenException.class);
        assertThat(rows("effect")).isEqualTo(2);
    }
}
