package io.mandate.election.internal.jdbc.sql;

import io.mandate.election.spi.jdbc.SqlStates;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Classifies database exceptions by their {@linkplain SqlStates SQLState}: for example as a conflict that can be
 * retried, a timeout, an outage, or proof that nothing was written.
 */
public final class SqlFailures {
    /** The state of a transaction that lost against another one, and may be run again. */
    public static final String SERIALIZATION_FAILURE = "40001";

    /**
     * The SQLStates of a conflict, in order: a serialization failure; PostgreSQL's deadlock; H2's update of a row that
     * another transaction has changed.
     */
    private static final Set<String> CONFLICTS = Set.of(SERIALIZATION_FAILURE, "40P01", "90131");

    /**
     * The SQLStates of a timeout, in order: PostgreSQL's cancelled statement and its lock_timeout; the lock timeout of
     * H2 and others; a timeout of ODBC.
     */
    private static final Set<String> TIMEOUTS = Set.of("57014", "55P03", "HYT00", "HY008");

    /**
     * The SQLStates for an object that already exists: a type or a table in PostgreSQL, and a table in H2 and MySQL.
     */
    private static final Set<String> DUPLICATES = Set.of("42710", "42P07", "42S01");

    /**
     * The SQLStates for a missing table, in order: PostgreSQL; most other databases; H2 with and without similar names;
     * Db2.
     */
    private static final Set<String> MISSING_TABLES = Set.of("42P01", "42S02", "42S03", "42S04", "42704");

    /** The SQLState with which PostgreSQL refuses every statement after one has failed, until a rollback. */
    private static final String ABORTED_TRANSACTION = "25P02";

    /** The only SQLState of class 40 that does not prove a rollback. */
    private static final String COMPLETION_UNKNOWN = "40003";

    /**
     * The SQLState prefixes with which a database refuses a commit: a rollback, a deferred constraint, a deferred
     * trigger of PostgreSQL, and PostgreSQL's timeout of an idle transaction.
     */
    private static final List<String> REFUSED_COMMITS =
            List.of("40", "23", "P0", ABORTED_TRANSACTION, "25P03", "90131");

    /**
     * Further SQLState prefixes with which a database refuses a statement: not supported, cardinality, bad data, a
     * read-only transaction, syntax or access, a check option, a trigger's signal, and the lock timeouts of PostgreSQL
     * and H2.
     */
    private static final List<String> REFUSED_STATEMENTS =
            List.of("0A", "21", "22", "25006", "3F", "42", "44", "45", "55P03", "HYT00");

    /**
     * MySQL's error codes for a server that is read-only by an option, or by its mode. The codes are needed because the
     * SQLState is only that of a general error.
     */
    private static final Set<Integer> READ_ONLY_MYSQL = Set.of(1290, 1836);

    /**
     * The limit of causes to inspect. It is more than frameworks wrap around an SQLException, and ends the search if
     * the causes form a cycle.
     */
    private static final int CAUSES_MAX = 16;

    /** MySQL's error code for a row that {@code NOWAIT} has found locked. Its SQLState is that of a general error. */
    private static final int NOWAIT_OF_MYSQL = 3572;

    private SqlFailures() {}

    /** True if the transaction was undone in favour of another one, also if a framework has wrapped the failure. */
    public static boolean isConflict(Throwable failure) {
        return hasCause(failure, CONFLICTS::contains);
    }

    /** True if the database or its driver has failed, also if a framework has wrapped the failure. */
    public static boolean isOfDatabase(Throwable failure) {
        return hasCause(failure, anyState -> true);
    }

    /** True if the same work can succeed when the database is back, or other transactions have ended. */
    public static boolean mayPass(Throwable failure) {
        return SqlStates.isOutage(failure) || isContention(failure) || takesNoWrites(failure);
    }

    /** True if another transaction has won a conflict, or has kept a lock for too long. */
    public static boolean isContention(Throwable failure) {
        return isConflict(failure)
                || hasCause(failure, Set.of("55P03", "HYT00")::contains)
                || causes(failure)
                        .anyMatch(cause -> cause instanceof SQLException sql && sql.getErrorCode() == NOWAIT_OF_MYSQL);
    }

    /**
     * True if a database is unavailable, or a pool has had no connection in time. The pool reports that without a
     * state, or with the driver's last failure. MariaDB's driver uses the same class for many errors of statements.
     */
    public static boolean isWithoutConnection(Throwable failure) {
        return SqlStates.isOutage(failure)
                || causes(failure)
                        .anyMatch(cause -> cause instanceof SQLTransientConnectionException timeout
                                && (timeout.getSQLState() == null || timeout.getCause() instanceof SQLException));
    }

    /**
     * True if a connection could not be opened. A server also says so of a foreign table's database, and a pool may
     * then close the session that has asked.
     */
    public static boolean couldNotConnect(Throwable failure) {
        return causes(failure)
                .anyMatch(cause -> cause instanceof SQLException sql && "08001".equals(sql.getSQLState()));
    }

    /** True if the server is read-only, as a former primary is, also if a framework has wrapped the failure. */
    private static boolean takesNoWrites(Throwable failure) {
        return causes(failure)
                .anyMatch(cause -> cause instanceof SQLException sql
                        && (isReadOnly(sql) || READ_ONLY_MYSQL.contains(sql.getErrorCode())));
    }

    static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return causes(failure).anyMatch(type::isInstance);
    }

    private static boolean hasCause(Throwable failure, Predicate<String> withState) {
        return causes(failure)
                .anyMatch(cause -> cause instanceof SQLException sql && withState.test(SqlStates.of(sql)));
    }

    /** Returns the failure and its causes. */
    public static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
    }

    public static boolean isTimeout(SQLException failure) {
        return failure instanceof SQLTimeoutException || TIMEOUTS.contains(SqlStates.of(failure));
    }

    /** True if PostgreSQL has ended a wait by its {@code lock_timeout}. */
    public static boolean isLockTimeout(SQLException failure) {
        return hasState(failure, List.of("55P03"));
    }

    /** True if the server, or the transaction, takes no writes. */
    public static boolean isReadOnly(SQLException failure) {
        return hasState(failure, List.of("25006"));
    }

    /** True if PostgreSQL refuses a statement within a transaction: VACUUM, or a procedure that commits. */
    public static boolean needsAutoCommit(SQLException failure) {
        return hasState(failure, List.of("25001", "2D000"));
    }

    public static boolean isMissingTable(SQLException failure) {
        return MISSING_TABLES.contains(SqlStates.of(failure));
    }

    /**
     * Returns the exception to throw after a statement on one of the guard's tables has failed. If the table is
     * missing, the message says how to create it.
     */
    public static SQLException ofTable(String table, SQLException failure) {
        return isMissingTable(failure)
                ? new SQLSyntaxErrorException(
                        "there is no table " + table + ", which the guard needs: call createTables() of the guard"
                                + " before the first write, or create its tables by a migration",
                        failure.getSQLState(),
                        failure)
                : failure;
    }

    /** True if the user lacks a privilege, or the server lacks a feature. H2 reports a missing privilege as 90096. */
    public static boolean isNotAllowed(SQLException failure) {
        return hasState(failure, List.of("42", "0A", "90096"));
    }

    public static boolean isIntegrityViolation(SQLException failure) {
        return SqlStates.of(failure).startsWith("23");
    }

    /**
     * True if another transaction made the same table at the same time. IF NOT EXISTS does not wait for that
     * transaction; PostgreSQL then reports a duplicate in one of its catalogues, by their unique index or by name.
     */
    public static boolean isLostCreation(SQLException failure) {
        return isIntegrityViolation(failure) || isConflict(failure) || DUPLICATES.contains(SqlStates.of(failure));
    }

    /**
     * Returns the first line of the message, to be quoted in another message. The further lines are omitted because on
     * PostgreSQL they may hold data from rows.
     */
    public static String summary(Exception failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }

    public static boolean isOfAbortedTransaction(SQLException failure) {
        return ABORTED_TRANSACTION.equals(SqlStates.of(failure));
    }

    /**
     * Whether this failure of a commit proves that nothing was written. Any state that is not listed means an unknown
     * outcome, because drivers have their own states for a broken connection, such as H2's 90067.
     */
    public static boolean provesRollback(SQLException failure) {
        return hasState(failure, REFUSED_COMMITS) && !COMPLETION_UNKNOWN.equals(SqlStates.of(failure));
    }

    /** True if this failure proves that a statement with auto-commit has written nothing. */
    public static boolean provesNoEffect(SQLException failure) {
        return provesRollback(failure) || hasState(failure, REFUSED_STATEMENTS);
    }

    private static boolean hasState(SQLException failure, List<String> beginnings) {
        return beginnings.stream().anyMatch(SqlStates.of(failure)::startsWith);
    }
}
