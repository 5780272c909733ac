package io.mandate.election.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.guard.FixedTerm;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.internal.DatabaseOutageException;
import io.mandate.election.internal.HoldUpException;
import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.SetbackException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.api.Trigger;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a guarded job tells its schedule of a failure: an outage, a hold-up, a setback, or its own. */
class FailuresOfARunTest {
    private static final Instant SLOT = Instant.parse("2026-03-01T03:00:00Z");

    private final DataSource database;
    private final Run first = new Run(FixedTerm.of(1), "bill", SLOT, 1, false);
    private final Run second = new Run(first.term(), "bill", SLOT, 2, false);
    private @Nullable SQLException refusal;

    FailuresOfARunTest() {
        JdbcDataSource h2 = new JdbcDataSource();
        h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        database = JdbcJob.watch(Proxies.of(DataSource.class, (method, arguments) -> {
            if (refusal != null && method.getName().equals("getConnection")) {
                throw refusal;
            }
            return Proxies.forward(h2, method, arguments);
        }));
    }

    private RunWork throwing(SQLException failure) {
        return JdbcJob.guarded("bill", database, (connection, slot) -> {
            throw failure;
        });
    }

    @Test
    void aRunThatGetsNoConnectionHasMetAnOutageWhateverTheDriverSays() {
        RunWork whole = JdbcJob.guarded("bill", database, (connection, slot) -> {});
        RunWork inPieces = JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> database.getConnection());
        refusal = new SQLException("the password has expired", "28000");

        assertThatThrownBy(() -> whole.run(first)).isInstanceOf(DatabaseOutageException.class);
        assertThatThrownBy(() -> inPieces.run(first)).isInstanceOf(DatabaseOutageException.class);
    }

    @Test
    void aTriggersRefusalIsTheJobsOwnFailureWhateverItsClass() {
        SQLException asOnMariaDb = new SQLTransientConnectionException("negative amount", "45000");

        assertThatThrownBy(() -> throwing(asOnMariaDb).run(first)).isSameAs(asOnMariaDb);
    }

    @Test
    void aLostConnectionIsASetback() {
        RunWork endsItsSession = JdbcJob.guarded("bill", database, (connection, slot) -> {
            connection.unwrap(JdbcConnection.class).close();
            throw new SQLException("idle for too long", "08006");
        });

        assertThatThrownBy(() -> endsItsSession.run(first)).isInstanceOf(SetbackException.class);
    }

    @Test
    void aLostConnectionIsASetbackEvenIfTheWorkHidesIt() {
        RunWork endsItsSession = JdbcJob.guarded("bill", database, (connection, slot) -> {
            connection.unwrap(JdbcConnection.class).close();
            throw new IllegalStateException("hides the cause");
        });

        assertThatThrownBy(() -> endsItsSession.run(first)).isInstanceOf(SetbackException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"40P01", "40001", "55P03", "HYT00"})
    void anotherTransactionHoldsTheSlotUp(String state) {
        assertThatThrownBy(() -> throwing(new SQLException("in the way", state)).run(first))
                .isInstanceOf(HoldUpException.class);
    }

    @Test
    void aLockedPieceHoldsTheSlotUpAlsoIfTheJobGoesOnWithOthers() {
        GuardedAction<Connection> locked = connection -> {
            throw new SQLException("lock timeout", "55P03");
        };
        RunWork stops = JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> {
            pieces.once("healthy", connection -> {});
            pieces.once("locked", locked);
        });
        RunWork goesOn = JdbcJob.guardedInPieces("mail", database, (pieces, slot) -> {
            assertThatThrownBy(() -> pieces.once("locked", locked)).hasMessageContaining("lock timeout");
            pieces.once("healthy", connection -> {});
        });

        assertThatThrownBy(() -> stops.run(first)).isInstanceOf(HoldUpException.class);
        assertThatThrownBy(() -> goesOn.run(first)).isInstanceOf(HoldUpException.class);
    }

    private static void signal(Connection connection, String state) throws SQLException {
        try (Statement query = connection.createStatement()) {
            query.execute("SELECT SIGNAL('" + state + "', 'signalled')");
        }
    }

    @Test
    void aLockTimeoutThatTheWorkHidesHoldsTheSlotUpUnlessItsTransactionCommits() {
        IllegalStateException own = new IllegalStateException("hides the cause");
        GuardedAction<Connection> locked = connection ->
                assertThatThrownBy(() -> signal(connection, "55P03")).isInstanceOf(SQLException.class);
        RunWork rollsBack = JdbcJob.guarded("bill", database, (connection, slot) -> {
            locked.run(connection);
            throw own;
        });
        RunWork commits = JdbcJob.guardedInPieces("mail", database, (pieces, slot) -> {
            pieces.once("locked", locked);
            throw own;
        });

        assertThatThrownBy(() -> rollsBack.run(first)).isInstanceOf(HoldUpException.class);
        assertThatThrownBy(() -> commits.run(first)).isSameAs(own);
    }

    @Test
    void aDatabaseThatTheServerCannotReachHoldsTheSlotUp() {
        RunWork job = JdbcJob.guarded("bill", database, (connection, slot) -> signal(connection, "08001"));

        assertThatThrownBy(() -> job.run(first)).isInstanceOf(HoldUpException.class);
    }

    @Test
    void aQueryThatLosesTheJobsOwnSessionIsASetback() {
        RunWork job = JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> {
            try (Connection own = database.getConnection();
                    Statement query = own.createStatement()) {
                query.execute("SELECT SIGNAL('08006', 'timed out')");
            }
        });

        assertThatThrownBy(() -> job.run(first)).isInstanceOf(SetbackException.class);
    }

    @Test
    void aTenantThatIsDownHoldsASlotWithoutPiecesUpButIsNoOutage() {
        RunWork job = JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> {
            database.getConnection().close();
            refusal = new SQLException("the second tenant is gone", "3D000");
            database.getConnection().close();
        });

        assertThatThrownBy(() -> job.run(first)).isInstanceOf(HoldUpException.class);
    }

    private static DataSource refusing(SQLException failure) {
        return Proxies.of(DataSource.class, (method, arguments) -> {
            throw failure;
        });
    }

    private RunWork reading(DataSource other) {
        return JdbcJob.guarded(
                "bill", database, (connection, slot) -> other.getConnection().close());
    }

    @Test
    void anotherDatabaseThatGivesNoConnectionHoldsTheSlotUp() {
        DataSource closed = JdbcJob.watch(refusing(new SQLException("not accepting connections", "55000")));
        DataSource unwatched = refusing(new SQLException("refused", "08001"));
        DataSource exhausted = refusing(new SQLTransientConnectionException("request timed out"));
        DataSource pooled = refusing(
                new SQLTransientConnectionException("request timed out", "55000", new SQLException("closed", "55000")));

        for (DataSource other : List.of(closed, unwatched, exhausted, pooled)) {
            assertThatThrownBy(() -> reading(other).run(first)).isInstanceOf(HoldUpException.class);
        }
    }

    @Test
    void anotherDatabaseHoldsNothingUpOnceAPieceIsDone() {
        DataSource closed = JdbcJob.watch(refusing(new SQLException("not accepting connections", "55000")));
        RunWork job = JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> {
            pieces.once("local", connection -> {});
            closed.getConnection().close();
        });

        assertThatThrownBy(() -> job.run(first)).isInstanceOf(SetbackException.class);
        assertThatThrownBy(() -> job.run(second)).isInstanceOf(SetbackException.class);
    }

    @Test
    void aDatabaseThatTheJobCanDoWithoutDoesNotExcuseItsOwnFailure() {
        DataSource closed = JdbcJob.watch(refusing(new SQLException("refused", "08001")));
        IllegalStateException own = new IllegalStateException("no paper");
        RunWork job = JdbcJob.guarded("bill", database, (connection, slot) -> {
            assertThatThrownBy(closed::getConnection).isInstanceOf(SQLException.class);
            throw own;
        });

        assertThatThrownBy(() -> job.run(first)).isSameAs(own);
    }

    private RunWork secondTenantMeets(SQLException failure) {
        return JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> {
            refusal = null;
            pieces.once("first tenant", connection -> {});
            refusal = failure;
            pieces.once("second tenant", connection -> {});
        });
    }

    @Test
    void aTenantThatIsDownOrReadOnlyIsNoOutageOfTheOthers() {
        RunWork down = secondTenantMeets(new SQLException("refused", "08001"));
        RunWork readOnly = secondTenantMeets(new SQLException("read-only", "25006"));

        assertThatThrownBy(() -> down.run(first)).isInstanceOf(SetbackException.class);
        assertThatThrownBy(() -> down.run(second)).isInstanceOf(SetbackException.class);
        assertThatThrownBy(() -> readOnly.run(second)).isInstanceOf(SetbackException.class);
    }

    @Test
    void aDatabaseThatStillTellsOfFinishedPiecesButTakesNoWritesHasAnOutage() throws Exception {
        RunWork job = JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> pieces.once("a", connection -> {}));
        job.run(first);
        try (Connection own = database.getConnection();
                Statement statement = own.createStatement()) {
            statement.execute(
                    "CREATE TRIGGER no_writes BEFORE UPDATE ON mandate_fence CALL '" + NoWrites.class.getName() + "'");
        }

        assertThatThrownBy(() -> job.run(second)).isInstanceOf(DatabaseOutageException.class);
    }

    /** H2 cannot become read-only while it is open. */
    public static final class NoWrites implements Trigger {
        @Override
        public void fire(Connection connection, Object[] before, Object[] after) throws SQLException {
            throw new SQLException("read-only", "25006");
        }
    }

    @Test
    void aResumedSlotWhoseRecordsMayBeGoneRunsNoPieceAgain() throws Exception {
        List<String> ran = new ArrayList<>();
        RunWork job = JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> {
            for (String piece : List.of("a", "b")) {
                pieces.once(piece, connection -> ran.add(piece));
            }
        });
        job.run(first);
        try (Connection own = database.getConnection();
                Statement purge = own.createStatement()) {
            purge.execute("DELETE FROM mandate_operation WHERE operation_number = 1");
        }
        RunSignals resumed = new Resumed();
        resumed.open(second);

        assertThatThrownBy(() -> job.run(second)).hasMessageContaining("cannot tell what has committed for " + SLOT);

        resumed.close(second);
        assertThat(ran).containsExactly("a", "b");
    }

    private static final class Resumed extends RunSignals {
        @Override
        public void waits(boolean beforeWork) {}

        @Override
        public void goesOn() {}

        @Override
        public void advanced() {}

        @Override
        public boolean isResumed() {
            return true;
        }
    }
}
