package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.guard.GuardedAction;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedTransaction;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.turns.RunTurn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Begins the transactions of one run's slot or pieces, each of which first passes the fence. Confined to the run's
 * thread.
 */
record RunUnits(RunFence fence, GuardedAction<GuardedAction<Connection>> inNewTransaction) {
    /** The pools, drivers and tracers that are known to give each thread's session the same settings. */
    private static final Pattern NEUTRAL =
            Pattern.compile("(com\\.(alibaba|mchange|mysql|p6spy|zaxxer)|io\\.(agroal|opentelemetry)"
                    + "|net\\.ttddyy|oracle|org\\.(apache|h2|mariadb|postgresql|springframework\\.jdbc))\\.");

    @FunctionalInterface
    private interface UnitWork {
        void run(RunConnection followed, Connection connection) throws Exception;
    }

    /** Runs the slot or a piece in a new transaction. Returns false, and runs nothing, if it has committed before. */
    boolean once(String operationId, GuardedAction<Connection> work) throws Exception {
        AtomicBoolean isNew = new AtomicBoolean();
        inUnit((followed, connection) -> followed.once(operationId, same -> {
            isNew.set(true);
            work.run(connection);
        }));
        if (isNew.get() && fence.inPieces) {
            RunSignals.of(fence.run).ifPresent(RunSignals::advanced);
        }
        return isNew.get();
    }

    /** Returns whether a piece has committed. If it has not, no earlier term can commit it any more. */
    boolean isDone(String operationId) throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        inUnit((followed, connection) -> isDone.set(followed.isDone(operationId)));
        return isDone.get();
    }

    /** Changes the result of a piece's record behind the fence, if it is as expected. Returns whether it has. */
    boolean changeResult(String operationId, Predicate<String> expected, String result) throws Exception {
        AtomicBoolean hasChanged = new AtomicBoolean();
        inUnit((followed, connection) -> {
            GuardedTransaction transaction = followed.fenced();
            hasChanged.set(RunThread.unwatched(() -> transaction.changeResult(operationId, expected, result)));
        });
        return hasChanged.get();
    }

    /**
     * Returns the database, schema and login of this thread's transactions. It is empty if the thread gets none, and if
     * a setting of the session may choose its rows.
     */
    Optional<String> place() {
        AtomicReference<@Nullable String> place = new AtomicReference<>();
        try {
            Class<?> owner = fence.database
                    .dataSource
                    .unwatched()
                    .getClass()
                    .getMethod("getConnection")
                    .getDeclaringClass();
            if (!NEUTRAL.matcher(owner.getName()).lookingAt()) {
                return Optional.empty();
            }
            RunThread.unwatched(() -> {
                inNewTransaction.run(connection -> place.set(
                        hasRowSecurity(connection)
                                ? null
                                : String.join(
                                        " ",
                                        MySqlSession.url(connection),
                                        connection.getCatalog(),
                                        connection.getSchema(),
                                        connection.getMetaData().getUserName())));
                return place;
            });
            return Optional.ofNullable(place.get());
        } catch (Exception asWithoutATenant) {
            return Optional.empty();
        }
    }

    private static boolean hasRowSecurity(Connection connection) throws SQLException {
        return Dialect.of(connection) == Dialect.POSTGRESQL
                && Sql.of("SELECT count(*) FROM pg_catalog.pg_policy").number(connection) > 0;
    }

    private void inUnit(UnitWork work) throws Exception {
        Runnable endOfUse =
                fence.turn.use(fence.inPieces ? RunTurn.Use.PIECE : RunTurn.Use.SLOT, this::endPredecessors);
        AtomicBoolean hasConnection = new AtomicBoolean();
        fence.enterUnit();
        try {
            inNewTransaction.run(connection -> {
                hasConnection.set(true);
                follow(connection, work);
            });
        } catch (Exception failure) {
            if (!hasConnection.get() && SqlFailures.isOfDatabase(failure)) {
                fence.failures.failedToBorrow();
            }
            throw failure;
        } finally {
            endOfUse.run();
            fence.leaveUnit();
        }
    }

    /** Uses a transaction of the framework, because only that leads to the tenant of the waiting slot or piece. */
    private void endPredecessors() {
        fence.database.predecessors.endWithoutTurn(
                fence.run.term(),
                work -> RunThread.unwatched(() -> {
                    inNewTransaction.run(work);
                    return work;
                }));
    }

    private void follow(Connection connection, UnitWork work) throws Exception {
        if (connection.isWrapperFor(RunConnection.class)) {
            work.run(connection.unwrap(RunConnection.class), connection);
            return;
        }
        // Hibernate may have taken the connection from a tenant's pool that has no proxy. The real commit cannot be
        // intercepted then, so the fence is confirmed here, just before the framework commits.
        RunConnection unseen = new RunConnection(
                Objects.requireNonNull(RunThread.current()),
                fence.database.dataSource.unwatched(),
                connection,
                () -> {});
        try {
            work.run(unseen, connection);
            unseen.commit(leftToFramework -> {});
        } finally {
            unseen.ended(false);
        }
    }
}
