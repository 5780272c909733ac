package io.mandate.election.guard.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.FixedTerm;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The fences of keyed locks are deleted, and no stale term writes afterwards. */
@ParameterizedClass
@EnumSource(Database.class)
@Tag("slow")
class FenceExpiryTest {
    /** Longer than the default retention. */
    private static final Duration IDLE = Duration.ofDays(8);

    private final DataSource dataSource;
    private final JdbcGuard guard;
    private final Instant now = Instant.now();
    private final Instant before = now.minus(IDLE);

    FenceExpiryTest(Database database) throws SQLException {
        dataSource = database.empty();
        guard = guard("order-7").build();
        guard.createTables();
    }

    private JdbcGuardBuilder guard(String resource) {
        return JdbcGuard.on(dataSource).resource(resource);
    }

    private static Term lock(long token, Instant clock) {
        return FixedTerm.ofLock("order/7", 1, 1, token, clock);
    }

    /** Moves all stored times back, and purges. */
    private void idle() throws SQLException {
        Database.execute(
                dataSource,
                "UPDATE mandate_fence SET resource = ' due ' || LPAD(CAST(CAST(SUBSTRING(resource, 6, 14) AS BIGINT) - "
                        + IDLE.toMillis() + " AS VARCHAR), 14, '0') || SUBSTRING(resource, 20)"
                        + " WHERE resource LIKE ' due %'",
                "UPDATE mandate_operation SET recorded_millis = recorded_millis - " + IDLE.toMillis());
        purge();
    }

    private void purge() throws SQLException {
        Duration second = Duration.ofSeconds(1);
        guard("any").lockTimeout(second).retention(second, 1).build().purge();
    }

    /** Without the horizon. */
    private List<String> rows() throws SQLException {
        try (Connection connection = dataSource.getConnection()) {
            return Sql.of("SELECT CASE WHEN resource LIKE ' due %' THEN 'due' ELSE resource END FROM mandate_fence"
                            + " WHERE resource <> ' horizon' UNION ALL SELECT operation_id FROM mandate_operation")
                    .rows(connection, Sql.UNTIMED, row -> row.getString(1));
        }
    }

    private void assertRefusedAsOld(Term term) {
        assertThatThrownBy(() -> guard.fence(term))
                .isInstanceOf(TermEndedException.class)
                .hasMessageContaining("may have been deleted");
        assertThat(term.remaining()).isZero();
    }

    @Test
    void idleKeysLeaveNoRowsAndCanBeUsedAgain() throws SQLException {
        try (Transaction transaction = Transaction.begin(dataSource, null)) {
            for (int key = 0; key < 120; key++) {
                Term term = FixedTerm.ofLock("order/" + key, 1, 1, 5, now);
                guard("order-" + key).build().once(term, transaction.connection(), "ship", same -> "");
            }
            transaction.commit();
        }
        purge();
        assertThat(rows()).hasSize(3 * 120);

        idle();

        assertThat(rows()).isEmpty();
        guard.fence(lock(6, now));
        assertThatThrownBy(() -> guard.fence(lock(5, now))).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void fencesOfElectionsAndOfLocksWithoutAKeyStay() throws SQLException {
        guard("partition").build().fence(FixedTerm.of("orders/7", 5));
        guard("import").build().fence(FixedTerm.ofLock("import", 1, 1, 5, now));

        idle();

        assertThat(rows()).containsExactlyInAnyOrder("partition", "import");
    }

    @Test
    void aWriteOfAnyReleaseKeepsAFenceForAnotherLife() throws SQLException {
        Term term = lock(5, now);
        guard.fence(term);
        guard.fence(term);
        idle();
        assertThat(rows()).containsExactlyInAnyOrder("order-7", "due");

        // As 0.0.3 writes.
        Database.execute(
                dataSource,
                "UPDATE mandate_fence SET version = version - MOD(version, 1048576) + 2097152"
                        + " WHERE resource = 'order-7'");
        idle();
        assertThat(rows()).containsExactlyInAnyOrder("order-7", "due");

        idle();
        assertThat(rows()).isEmpty();
    }

    @Test
    void anOperationWithALongerRetentionKeepsItsFence() throws SQLException {
        Term term = lock(5, now);
        guard.once(term, "weekly", connection -> "");
        guard("order-7").retention(Duration.ofDays(20), 10).build().once(term, "monthly", connection -> "");
        idle();
        idle();
        assertThat(rows()).containsExactlyInAnyOrder("order-7", "due", "weekly", "monthly");

        idle();

        assertThat(rows()).isEmpty();
    }

    @Test
    void aFenceThatAWriterHoldsStays() throws SQLException {
        guard.fence(lock(5, now));
        try (Transaction transaction = Transaction.begin(dataSource, null)) {
            guard.fence(lock(6, now), transaction.connection());
            idle();
            transaction.commit();
        }

        assertThatThrownBy(() -> guard.fence(lock(5, now))).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void aTermWhoseClocksStoodStillIsRefusedAfterItsSuccessorsFenceWasDeleted() throws SQLException {
        guard.fence(lock(6, before));
        idle();

        assertRefusedAsOld(lock(5, before));

        assertThat(rows()).isEmpty();
    }

    @Test
    void aSnapshotFromBeforeTheSuccessorDoesNotHideTheDeletion() throws SQLException {
        try (Transaction frozen = Transaction.begin(dataSource, Connection.TRANSACTION_SERIALIZABLE)) {
            Database.number(frozen.connection(), "SELECT COUNT(*) FROM mandate_fence");
            guard.fence(lock(6, now));
            idle();

            assertThatThrownBy(() -> guard.fence(lock(5, before), frozen.connection()))
                    .matches(refusal -> SqlFailures.isConflict(refusal) || refusal instanceof TermEndedException);
        }
    }

    @Test
    void aTermThatEndsWhileItCreatesAFenceIsRefused() throws SQLException {
        Term term = FixedTerm.of("order/7", 5);
        DataSource pausing = new SpiedDataSource(dataSource, new SpiedDataSource.Spy() {
            @Override
            public void before(String what) {
                if (what.startsWith("INSERT")) {
                    FixedTerm.end(term, TermEnd.PAUSED);
                }
            }
        });

        try (Transaction transaction = Transaction.begin(pausing, null)) {
            assertThatThrownBy(() -> guard.fence(term, transaction.connection()))
                    .isInstanceOf(TermEndedException.class);
        }
    }

    @Test
    void aReplacedTermOfAnotherStoreIsRefusedAlthoughItIsStillValid() throws SQLException {
        Term first = FixedTerm.ofLock("order/7", 1, 5, 5, before);
        Term second = FixedTerm.ofLock("order/7", 2, 9, 9, before);
        guard.fence(first);
        guard.fence(second);
        guard.fence(FixedTerm.ofLock("order/7", 3, 20, 20, before));
        idle();
        idle();
        FixedTerm.setClock(first, now);
        FixedTerm.setClock(second, now);

        assertRefusedAsOld(first);
        guard.fence(FixedTerm.ofLock("order/7", 4, 1, 1, now));
        assertRefusedAsOld(second);
    }

    @Test
    void aClockThatIsBehindIsNoReasonToRefuse() throws SQLException {
        guard.fence(lock(5, Instant.EPOCH));
        idle();

        guard.fence(lock(6, now.minus(Duration.ofDays(3))));
    }
}
