package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Identifiers;
import io.mandate.election.internal.jdbc.sql.SqlName;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Qualifies the names of the JDBC guard's tables with the configured schema, if there is one. Thread-safe.
 *
 * <p>Only the schema is quoted. Table and column names, except for {@link Dialect#resource}, are unquoted, so the
 * database resolves them in the same way here, in the shipped SQL files and in a migration.
 */
public final class GuardSchema {
    private final @Nullable SqlName name;

    /** The quoted schema and a dot. It is resolved only once, so that the guard always uses the same fence table. */
    private volatile @Nullable String prefix;

    /** Takes the name of the schema, or null for the connection's schema. */
    public GuardSchema(@Nullable SqlName name) {
        this.name = name;
        this.prefix = name == null ? "" : null;
    }

    /** Returns the name of the configured schema, or null if the connection's schema is used. */
    @Nullable
    public SqlName name() {
        return name;
    }

    /**
     * Returns the name by which statements reach one of the guard's tables.
     *
     * @throws SQLException if there is no such schema
     */
    public String table(Connection connection, String table) throws SQLException {
        String known = prefix;
        if (known == null && name != null) {
            Identifiers identifiers = Identifiers.of(connection);
            known = identifiers.quoted(identifiers.schema(name)) + ".";
            prefix = known;
        }
        return known + table;
    }
}
