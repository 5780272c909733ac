package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The SQL statements that read and update one resource's row of {@value #NAME}, on one connection. The row holds the
 * largest fencing token that has written to the resource. A {@link FenceLock} decides which statements to run.
 *
 * <p>The comparison of tokens is part of an UPDATE, which sees the row as last committed, or fails with a serialization
 * failure if its snapshot is older. A SELECT alone would be answered from the snapshot, and admit a stale writer. The
 * row stays locked until the transaction ends, so that no other term can come between the comparison and the work's
 * writes.
 *
 * @param name of the table, as written in SQL
 * @param timeout how long a statement waits for a lock
 */
public record FenceTable(Connection connection, Dialect dialect, String name, String resource, Duration timeout) {
    public static final String NAME = TableDefinitions.FENCE;

    public static FenceTable of(Connection connection, GuardSchema schema, JdbcGuardOptions options)
            throws SQLException {
        return new FenceTable(
                connection,
                Dialect.of(connection),
                schema.table(connection, NAME),
                options.resource(),
                options.lockTimeout());
    }

    public static String whereResource(Connection connection) throws SQLException {
        return " WHERE " + Dialect.of(connection).resource() + " = ?";
    }

    /** Returns an object for the statements on another row of the same table. */
    public FenceTable of(String row) {
        return new FenceTable(connection, dialect, name, row, timeout);
    }

    /**
     * Returns the UPDATE that sets the next version of a row which already belongs to the term. The caller appends the
     * condition {@link Claim#isRenewable}.
     */
    public Sql renewing(Claim claim) {
        return Sql.of("UPDATE " + name + " SET version = ")
                .plus(claim.renewed(dialect))
                .plus(where());
    }

    /**
     * Returns the UPDATE that writes the election, token and version of a claim from {@link Claim#judge}. The caller
     * appends the condition {@link #admitsAs}.
     */
    public Sql taking(Claim claim) {
        Term term = claim.term();
        return Sql.of("UPDATE " + name + " SET election = ?, token = ?,", term.election(), term.token())
                .plus(" version = ?", claim.version().bits())
                .plus(where());
    }

    /**
     * An SQL condition: the row still admits the term, as it did when it was read. Unless the claim needs the exact
     * row, the condition still holds if the former leader has written again with its smaller token. Such writes are
     * ignored, because they do not change the decision and must not starve the successor.
     */
    public static Sql admitsAs(FenceRow found, Claim claim) {
        Sql sameTerm = Sql.of("election = ? AND token = ?", found.election(), found.token());
        return claim.readsRow()
                ? sameTerm.plus(" AND version = ?", found.version())
                : sameTerm.plus(" AND (token < ? OR version = ?)", claim.term().token(), found.version());
    }

    /**
     * Reads the resource's row; null if there is none.
     *
     * @param locking the end of the query, such as {@code " FOR UPDATE"}
     */
    @Nullable
    public FenceRow read(String locking) throws SQLException {
        List<FenceRow> rows = Sql.of("SELECT " + FenceRow.COLUMNS + " FROM " + name)
                .plus(where())
                .plus(locking)
                .rows(connection, timeout, FenceRow::of);
        return rows.isEmpty() ? null : rows.get(0);
    }

    /**
     * Inserts or updates the row for a claim from {@link Claim#judge}. Returns false if the row has changed since it
     * was read, so that the term must be checked again.
     */
    public boolean take(Claim claim) throws SQLException {
        FenceRow found = claim.found();
        return found == null ? insert(claim) : write(taking(claim).plus(" AND ").plus(admitsAs(found, claim)));
    }

    /**
     * Returns the UPDATE that removes a mark, and matches no row if the mark is gone. Unlike a SELECT, an UPDATE does
     * not read from a snapshot, and locks the row even if the mark was committed.
     */
    public Sql unmarking(Term term, Mark mark) {
        return Sql.of("UPDATE " + name + " SET version = ?", mark.outer.bits())
                .plus(where())
                .plus(" AND token = ? AND ", term.token())
                .plus(mark.own.isAtAnyDepth());
    }

    /** Returns the INSERT of the row. If the row exists, PostgreSQL writes nothing, and other databases fail. */
    public Sql inserting(Fence fence, FenceVersion version) {
        return Sql.of("INSERT INTO " + name + " (" + dialect.resource() + ", election, token, version)")
                .plus(" VALUES (?, ?, ?, ?)", resource, fence.election(), fence.token(), version.bits())
                .plus(dialect == Dialect.POSTGRESQL ? " ON CONFLICT DO NOTHING" : "");
    }

    /** Returns whether the statement has written a row. */
    public boolean write(Sql statement) throws SQLException {
        return statement.write(connection, timeout) > 0;
    }

    public SQLException changedMeanwhile(@Nullable SQLException cause) {
        return new SQLTransactionRollbackException(
                "the row of resource " + resource + " in " + name
                        + " was made or taken by another transaction at the same time: run the transaction again",
                SqlFailures.SERIALIZATION_FAILURE,
                cause);
    }

    private Sql where() {
        return Sql.of(" WHERE " + dialect.resource() + " = ?", resource);
    }

    /**
     * Inserts the row. Another transaction, such as another job of the same term, may have inserted it first. On
     * PostgreSQL this method then returns false, so that the transaction can continue; that matters because the guard
     * cannot retry a transaction that the caller manages. On other databases it throws a serialization failure.
     */
    private boolean insert(Claim claim) throws SQLException {
        try {
            return write(inserting(Fence.of(claim.term()), claim.version()));
        } catch (SQLException failure) {
            if (SqlFailures.isIntegrityViolation(failure)) {
                throw changedMeanwhile(failure);
            }
            throw failure;
        }
    }
}
