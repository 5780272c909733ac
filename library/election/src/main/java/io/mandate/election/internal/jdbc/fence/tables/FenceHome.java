package io.mandate.election.internal.jdbc.fence.tables;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * The schema in which a transaction has passed its fence. The work may switch to another schema, as by {@code SET
 * search_path} or {@code USE}, and the guard's later statements must still find the same tables. Confined to the
 * transaction's thread.
 */
public final class FenceHome {
    private final Connection connection;

    /** The fence's schema; null until {@link #remember} is called. */
    private @Nullable String home;

    private @Nullable String ofWork;

    public FenceHome(Connection connection) {
        this.connection = connection;
    }

    /**
     * Remembers the current schema as the fence's schema, unless one is remembered already. Call it before anything
     * that may change the schema.
     */
    public void remember() throws SQLException {
        if (home == null) {
            home = current();
        }
    }

    /** Switches the connection to the fence's schema until {@link #leave} is called. */
    public void enter() throws SQLException {
        String current = home == null ? null : current();
        if (home != null && !home.equals(current)) {
            ofWork = current;
            moveTo(home);
        }
    }

    /** Switches the connection back to the schema that the work has chosen. */
    public void leave() throws SQLException {
        if (ofWork != null) {
            moveTo(ofWork);
            ofWork = null;
        }
    }

    private @Nullable String current() throws SQLException {
        return switch (Dialect.of(connection)) {
            case POSTGRESQL -> value(Sql.of("SELECT current_setting('search_path')"));
            case MYSQL -> value(Sql.of("SELECT DATABASE()"));
            default -> connection.getSchema();
        };
    }

    /**
     * Sets the connection's schema. On PostgreSQL the change lasts only until the transaction ends, so that the session
     * keeps the search path that the work has set.
     */
    private void moveTo(String schema) throws SQLException {
        switch (Dialect.of(connection)) {
            case POSTGRESQL -> value(Sql.of("SELECT set_config('search_path', ?, true)", schema));
            case MYSQL -> {
                try (Statement statement = connection.createStatement()) {
                    statement.execute("USE " + MySqlHome.quoted(schema));
                }
            }
            default -> connection.setSchema(schema);
        }
    }

    private @Nullable String value(Sql query) throws SQLException {
        return query.rows(connection, Sql.UNTIMED, row -> row.getString(1)).get(0);
    }
}
