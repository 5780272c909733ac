package io.mandate.election.guard.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link io.mandate.election.guard.GuardedWork}
 */
@Deprecated
@FunctionalInterface
public interface JdbcWork<R extends @Nullable Object> {
    /** Changes the database within the guard's transaction, and returns a result. */
    R run(Connection connection) throws SQLException;
}
