package io.mandate.store.jdbc;

import io.mandate.election.spi.jdbc.SqlStates;
import io.mandate.election.store.StoreException;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Classifies a {@link SQLException} from any supported database, for example as a duplicate key, a missing table or a
 * broken connection. It uses the SQLState, and the vendor's error code where the state is ambiguous.
 */
final class SqlFailures {
    /**
     * The SQLStates of conflicts: a serialization failure, PostgreSQL's deadlock, and H2's update of a row that has
     * just changed. CockroachDB's ambiguous result (40003) is excluded, because that statement may have taken effect.
     */
    private static final Set<String> CONFLICTS = Set.of("40001", "40P01", "90131");

    /** The SQLState of a duplicate key in most databases. */
    private static final String DUPLICATE = "23505";

    /** The SQLState of any violated constraint, in databases that do not use {@link #DUPLICATE}. */
    private static final String VIOLATION = "23000";

    /**
     * The vendor error codes of a duplicate key in MySQL, SQL Server and Oracle. The last two are needed for drivers
     * that are not recognized.
     */
    private static final Set<Integer> DUPLICATE_CODES = Set.of(1062, 2627, 1);

    /**
     * The SQLStates of a missing table: PostgreSQL's, that of most other databases, and H2's two, for when it finds
     * similar names and when it finds none.
     */
    private static final Set<String> MISSING_TABLES = Set.of("42P01", "42S02", "42S03", "42S04");

    /**
     * The SQLStates of an unavailable function, in this order: no such function, not permitted, not supported, Amazon
     * Aurora without logical replication, and no such setting.
     */
    private static final Set<String> MISSING_FUNCTIONS = Set.of("42883", "42501", "0A000", "55000", "42704");

    /** PostgreSQL's SQLStates for a prepared statement that already exists in the session, or does not exist in it. */
    private static final Set<String> PREPARED_ELSEWHERE = Set.of("42P05", "26000");

    /**
     * The SQLStates of a wrong table, schema or privilege: class 42 in nearly all databases, PostgreSQL's missing
     * schema, and H2's own states.
     */
    private static final Pattern DEFINITIONS = Pattern.compile("42.*|3F000|90079|90096");

    /** The SQLState class of a rejected user. */
    private static final String AUTHORIZATION = "28";
    /**
     * The SQLStates after which a connection is discarded: a broken connection, a read-only transaction, a server that
     * shuts down, and H2's states for a broken connection.
     */
    private static final Pattern UNSOUND = Pattern.compile("08.*|25006|57P.*|90067|90098|90121");

    /** MySQL's three error codes for a read-only server, and the code for a Galera node that has left its cluster. */
    private static final Set<Integer> UNSOUND_CODES = Set.of(1290, 1792, 1836, 1047);

    /**
     * The SQLStates with which a running server rejects one more login: the general one, PgBouncer's, and that of a
     * PostgreSQL server at its connection limit.
     */
    private static final Set<String> REJECTIONS = Set.of("08004", "08P01", "53300");

    /** The SQLState of a login to a PostgreSQL database that does not accept connections. */
    private static final String CLOSED_DATABASE = "55000";

    private SqlFailures() {}

    /**
     * Whether the connection may be reused after this failure. It may not if it is broken, or if a new connection could
     * reach a more suitable server.
     */
    static boolean leavesConnectionSound(Throwable thrown) {
        return switch (thrown) {
            case StoreException _ -> thrown.getCause() == null || leavesConnectionSound(thrown.getCause());
            case UnsuitableServerException _, SQLRecoverableException _ -> false;
            case SQLException failure ->
                !UNSOUND.matcher(state(failure)).matches() && !UNSOUND_CODES.contains(failure.getErrorCode());
            default -> false;
        };
    }

    /**
     * Whether the failure may be specific to this session, so that a new login could succeed. The session of a dropped
     * user stays open, but sees no table or has no rights.
     */
    static boolean mayBeOfSession(Throwable thrown) {
        return switch (thrown) {
            case StoreException _ -> thrown.getCause() != null && mayBeOfSession(thrown.getCause());
            case SQLException failure ->
                isOfDefinition(failure) || state(failure).startsWith(AUTHORIZATION);
            default -> false;
        };
    }

    private static String state(SQLException failure) {
        return SqlStates.of(failure);
    }

    /** Whether the statement lost a conflict with another transaction and wrote nothing, so that it may be retried. */
    static boolean isConflict(SQLException failure) {
        return CONFLICTS.contains(state(failure));
    }

    /** Whether a login has failed in the network, and was not refused by a server. */
    static boolean isUnreachable(SQLException failure) {
        return failure.getCause() instanceof IOException;
    }

    /**
     * Whether a login has failed because of an outage, in which any login would fail. A pool may have wrapped the
     * failure.
     */
    static boolean isOutage(Throwable thrown) {
        return hasCause(thrown, IOException.class::isInstance)
                || hasState(thrown, CLOSED_DATABASE::equals)
                || (SqlStates.isOutage(thrown) && !hasState(thrown, REJECTIONS::contains));
    }

    private static boolean hasState(Throwable thrown, Predicate<String> matches) {
        return hasCause(thrown, cause -> cause instanceof SQLException failure && matches.test(state(failure)));
    }

    private static boolean hasCause(Throwable thrown, Predicate<Throwable> matches) {
        return matches.test(thrown) || (thrown.getCause() != null && hasCause(thrown.getCause(), matches));
    }

    static boolean isDuplicate(SQLException failure) {
        return state(failure).equals(DUPLICATE)
                || (state(failure).equals(VIOLATION) && DUPLICATE_CODES.contains(failure.getErrorCode()));
    }

    static boolean isMissingTable(SQLException failure) {
        return MISSING_TABLES.contains(state(failure));
    }

    /** Whether PostgreSQL has refused a statement for lack of a right. */
    static boolean isNotPermitted(SQLException failure) {
        return state(failure).equals("42501");
    }

    static boolean isMissingFunction(SQLException failure) {
        return MISSING_FUNCTIONS.contains(state(failure));
    }

    /** Whether the failure is caused by a missing or wrong table or schema, or by missing privileges. */
    static boolean isOfDefinition(SQLException failure) {
        return DEFINITIONS.matcher(state(failure)).matches();
    }

    /**
     * Whether the failure shows that a pooler spreads one connection's statements over several server sessions, which
     * do not share their prepared statements.
     */
    static boolean isPreparedElsewhere(SQLException failure) {
        return PREPARED_ELSEWHERE.contains(state(failure));
    }
}
