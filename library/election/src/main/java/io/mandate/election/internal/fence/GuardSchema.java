package io.mandate.election.internal.fence;

import io.mandate.election.internal.sql.Dialect;
import io.mandate.election.internal.sql.Identifiers;
import io.mandate.election.internal.sql.SqlName;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Where the guard's own tables are. Thread-safe.
 *
 * <p>Their names and those of their columns are plain words. Except for {@link Dialect#resource}, they stand in
 * statements without quotes, and so mean the same in the jar's SQL files, in a migration and here.
 */
public final class GuardSchema {
    private final @Nullable SqlName name;

    /** As it stands in a statement, with the dot. It stays for the guard's life, so that its fence is one table. */
    private volatile @Nullable String prefix;

    /** Takes the name of the schema, or null for that of the connection. */
    public GuardSchema(@Nullable SqlName name) {
        this.name = name;
        this.prefix = name == null ? "" : null;
    }

    /** Returns null if no schema was named. */
    @Nullable
    SqlName name() {
        return name;
    }

    /** @throws SQLException if there is no such schema */
    String table(Connection connection, String table) throws SQLException {
        String known = prefix;
        if (known == null && name != null) {
            Identifiers identifiers = Identifiers.of(connection);
            known = identifiers.quoted(identifiers.schema(name)) + ".";
            prefix = known;
        }
        return known + table;
    }
}
