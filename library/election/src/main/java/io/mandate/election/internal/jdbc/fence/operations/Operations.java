package io.mandate.election.internal.jdbc.fence.operations;

import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.Passage;
import io.mandate.election.internal.jdbc.fence.operations.OperationTable.Found;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code JdbcGuard.once} for one resource: returns the recorded result if the operation id is known, and
 * otherwise runs the work and records its result in the same transaction. The transaction must already have locked the
 * resource's fence row. Thread-safe.
 */
public final class Operations {
    /**
     * Counts the operations that this process records, by the hash of the resource. If the count is unchanged after the
     * work, no nested operation has run, and the table need not be read again.
     */
    private static final AtomicLongArray RECORDED = new AtomicLongArray(1_024);

    /**
     * The result of an operation.
     *
     * @param postponed the INSERT that records it, if the caller still has to pass that INSERT to
     *     {@code Fencing.unmark}; null if nothing remains to be written. The INSERT is postponed only on PostgreSQL, to
     *     save a request
     */
    public record Outcome(String result, @Nullable Sql postponed) {}

    private record Running(Thread thread, String operationId) {}

    private final JdbcGuardOptions options;
    private final GuardSchema schema;
    private final Retention retention;
    private final OperationPurge purge;
    private final Set<Running> running = ConcurrentHashMap.newKeySet();

    private volatile long tokenWithPlainReads = -1;

    public Operations(JdbcGuardOptions options, GuardSchema schema) {
        this.options = options;
        this.schema = schema;
        this.retention = Retention.declare(options.resource(), options.retentionAge(), options.retentionCount());
        this.purge = new OperationPurge(retention);
    }

    /**
     * Returns the recorded result of an operation, or else runs the operation and records its result.
     *
     * @param mayPostpone whether the INSERT may be {@linkplain Outcome postponed}. Pass true only if the transaction
     *     has no further operation, and cannot commit without confirming its fence
     * @throws IllegalStateException if the operation's work starts an operation with the same id
     */
    public Outcome unlessDone(
            Connection connection,
            Passage passage,
            String operationId,
            GuardedWork<Connection, String> operation,
            boolean mayPostpone)
            throws Exception {
        OperationTable table = new OperationTable(
                FenceTable.of(connection, schema, options), schema.table(connection, OperationTable.NAME));
        MySqlOperations mySql;
        Found found;
        try {
            mySql = table.dialect() == Dialect.MYSQL
                    ? MySqlOperations.of(table, needsBrackets(connection, passage))
                    : null;
            found = find(table, mySql, operationId);
        } catch (SQLException failure) {
            throw SqlFailures.ofTable(table.name(), failure);
        }
        if (found.result() != null) {
            return new Outcome(found.result(), null);
        }
        int counter = Math.floorMod(options.resource().hashCode(), RECORDED.length());
        long recordedBefore = RECORDED.get(counter);
        String result = Guard.requireResult(operationId, run(connection, operationId, operation));
        if (RECORDED.getAndIncrement(counter) != recordedBefore) {
            found = find(table, mySql, operationId);
            if (found.result() != null) {
                throw withinItself(operationId);
            }
        }
        long token = passage.term().token();
        Sql insert =
                table.inserting(operationId, found.last() + 1, token, retention.base() + found.nowMillis(), result);
        boolean postpones = mayPostpone && PostgresServer.has(table.fence());
        if (!postpones) {
            record(table, passage, insert);
        }
        purge.run(table, mySql, found);
        return new Outcome(result, postpones ? insert : null);
    }

    /**
     * As {@link #unlessDone}, while other lanes of the term record other operations. The lookup takes no locks.
     *
     * @param purges true in one lane at most
     */
    public void unlessDoneBeside(
            Connection connection,
            Passage passage,
            String operationId,
            GuardedWork<Connection, String> operation,
            OperationNumbers numbers,
            boolean purges)
            throws Exception {
        OperationTable table = new OperationTable(
                FenceTable.of(connection, schema, options), schema.table(connection, OperationTable.NAME));
        Found found = table.find(operationId);
        if (found.result() != null) {
            return;
        }
        String result = operation.run(connection);
        long millis = retention.base() + found.nowMillis();
        record(
                table,
                passage,
                table.inserting(
                        operationId, numbers.after(found.last()), passage.term().token(), millis, result));
        if (purges) {
            purge.run(table, null, found);
        }
    }

    private void record(OperationTable table, Passage passage, Sql insert) throws SQLException {
        try {
            insert.write(table.connection(), Sql.UNTIMED);
        } catch (SQLException failure) {
            // If the user lacks the DELETE privilege, the lookup has read from the transaction's snapshot. An operation
            // that was recorded after that snapshot then shows up as a violation of a unique key.
            throw passage.mayHaveSnapshot() && SqlFailures.isIntegrityViolation(failure)
                    ? new SQLTransactionRollbackException(
                            "another transaction has recorded an operation of " + options.resource() + " since this"
                                    + " transaction's snapshot: run it again, and GRANT DELETE ON " + table.name()
                                    + " to avoid this",
                            SqlFailures.SERIALIZATION_FAILURE,
                            failure)
                    : failure;
        }
    }

    /**
     * Whether the lookup needs the temporary rows that {@link MySqlOperations} calls brackets. A transaction that the
     * caller manages always needs them, because a plain read would start its snapshot, too early for a later fence. The
     * guard's own transactions need them if they may have a snapshot, or at SERIALIZABLE. Asking for the isolation
     * level costs a round trip, and the guard's own transactions all have the same level, so a level below SERIALIZABLE
     * is remembered for the rest of the term.
     */
    private boolean needsBrackets(Connection connection, Passage passage) throws SQLException {
        if (passage.mayHaveSnapshot() || !passage.isGuardsOwn()) {
            return true;
        }
        if (tokenWithPlainReads == passage.term().token()) {
            return false;
        }
        boolean readsLock = connection.getTransactionIsolation() == Connection.TRANSACTION_SERIALIZABLE;
        if (!readsLock) {
            tokenWithPlainReads = passage.term().token();
        }
        return readsLock;
    }

    private static Found find(OperationTable table, @Nullable MySqlOperations mySql, String operationId)
            throws SQLException {
        return mySql == null ? table.find(operationId) : mySql.find(operationId);
    }

    private String run(Connection connection, String operationId, GuardedWork<Connection, String> operation)
            throws Exception {
        Running own = new Running(Thread.currentThread(), operationId);
        if (!running.add(own)) {
            throw withinItself(operationId);
        }
        try {
            return operation.run(connection);
        } finally {
            running.remove(own);
        }
    }

    private IllegalStateException withinItself(String operationId) {
        return new IllegalStateException("operation '" + operationId + "' of " + options.resource()
                + " began within itself, and so would run twice: give the inner operation an id of its own");
    }
}
