package io.mandate.election.internal.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The name of an application's table, optionally with a schema. It resolves the table and its columns to quoted
 * identifiers, and caches the catalogue lookups for each database. Thread-safe.
 */
public final class TableNames {
    /** The limit of databases and schemas for which the table is cached. At the limit the cache is cleared. */
    private static final int FOUND_MAX = 256;

    private final @Nullable SqlName schema;
    private final SqlName name;
    private final Map<Place, Identifiers.Table> found = new ConcurrentHashMap<>();

    /** The cache key: the database and schema in which the name was resolved. */
    private record Place(
            @Nullable String url,
            @Nullable String catalog,
            @Nullable String schema) {}

    /** A resolved table, which gives its own name and the names of its columns as they are written in a statement. */
    public static final class Resolved {
        private final Identifiers identifiers;
        private final Identifiers.@Nullable Table table;
        private final String sql;

        private Resolved(Identifiers identifiers, Identifiers.@Nullable Table table, String sql) {
            this.identifiers = identifiers;
            this.table = table;
            this.sql = sql;
        }

        public String sql() {
            return sql;
        }

        /** Returns the column's actual name, without quotes. */
        public String column(SqlName column) throws SQLException {
            return identifiers.isCertain(column) || table == null ? column.text() : identifiers.column(table, column);
        }

        public String quoted(String column) {
            return identifiers.quoted(column);
        }

        public boolean distinguishesCase() throws SQLException {
            return identifiers.distinguishCase();
        }
    }

    private TableNames(@Nullable SqlName schema, SqlName name) {
        this.schema = schema;
        this.name = name;
    }

    /** Parses a name of the form {@code table} or {@code schema.table}. */
    public static TableNames of(String table) {
        List<SqlName> names = path(table);
        return names.size() == 1 ? new TableNames(null, names.get(0)) : new TableNames(names.get(0), names.get(1));
    }

    /** Splits a name into its parts: the schema if there is one, and then the table. */
    public static List<SqlName> path(String table) {
        List<SqlName> names = SqlName.parsePath("table", table);
        if (names.size() > 2) {
            throw new IllegalArgumentException("'" + table + "' is no name of a table: it has " + names.size()
                    + " parts, and can have 2, the schema and the table; write a name with dots in double quotes");
        }
        return names;
    }

    /**
     * Resolves the names, in the catalogue if necessary.
     *
     * @throws SQLException if the catalogue does not have one of them
     */
    public Resolved resolve(Connection connection, Collection<SqlName> columns) throws SQLException {
        Identifiers identifiers = Identifiers.of(connection);
        List<SqlName> uncertain = new ArrayList<>(columns);
        uncertain.removeIf(identifiers::isCertain);
        if (uncertain.isEmpty() && identifiers.isCertain(name) && (schema == null || identifiers.isCertain(schema))) {
            String qualifier = schema == null ? "" : identifiers.quoted(identifiers.schema(schema)) + ".";
            return new Resolved(identifiers, null, qualifier + identifiers.quoted(name.text()));
        }
        Place place = place(connection);
        Identifiers.Table table = found.get(place);
        // Also look the table up again if the cached entry lacks a column, which may have been added since.
        if (table == null || !identifiers.has(table, uncertain)) {
            table = identifiers.table(schema, name);
            if (found.size() >= FOUND_MAX) {
                found.clear();
            }
            found.put(place, table);
        }
        String qualifier = table.schema() == null ? "" : identifiers.quoted(table.schema()) + ".";
        return new Resolved(identifiers, table, qualifier + identifiers.quoted(table.name()));
    }

    private Place place(Connection connection) throws SQLException {
        return new Place(
                connection.getMetaData().getURL(),
                connection.getCatalog(),
                schema == null ? connection.getSchema() : null);
    }

    /** Clears the cache. Called after a statement has failed, because the table may have been renamed. */
    public void forget() {
        found.clear();
    }

    /** Returns the name as the user wrote it, with any schema and quotes. */
    @Override
    public String toString() {
        return schema == null ? name.toString() : schema + "." + name;
    }
}
