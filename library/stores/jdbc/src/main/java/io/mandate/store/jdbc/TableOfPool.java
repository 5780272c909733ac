package io.mandate.store.jdbc;

import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a store on the same table when an application opens it by a JDBC URL, after having opened it on its connection
 * pool before. The pool may select a schema that the URL does not show, and a second table would allow a second leader.
 * Pools select schemas in many ways, so this class does not read their settings. It reads some of the records' random
 * versions through the pool, and finds the schema whose table has them. Thread-safe.
 *
 * <p>The URL's default table is used if it already has records, or if the URL names another database or schema than the
 * pool's URL.
 */
final class TableOfPool {
    private static final Logger LOG = LoggerFactory.getLogger(TableOfPool.class);

    private static final int VERSIONS_MAX = 100;
    /** The SQLState with which MySQL refuses a query if the URL names no database. */
    private static final String NO_DATABASE = "3D000";

    private static final Pattern DATABASE = Pattern.compile("(?s)[^?;]*?//[^/?;]*/?([^?;]*).*");
    private static final Pattern SCHEMA =
            Pattern.compile("(?i)(?<=[?&;])((current)?schema|database(name)?|options(?==[^&;]*search_path))=[^&;]*");

    /**
     * What a query through the pool has found.
     *
     * @param versions the versions of some records; empty if the pool's table has none, or if the URL is meant to lead
     *     elsewhere
     */
    private record Seen(Set<String> versions, String schema, String user) {
        static final Seen NOTHING = new Seen(Set.of(), "", "");
    }

    private final DataSource pool;
    private final String url;
    private final String table;

    /** @param table the table's name, in the form of {@link JdbcOptions#table} */
    TableOfPool(DataSource pool, String url, String table) {
        this.pool = pool;
        this.url = url;
        this.table = table;
    }

    DataSource pool() {
        return pool;
    }

    /**
     * Returns the table name that the store must use on its own connections, qualified with a schema if necessary. The
     * pool is queried only if {@code own} sees a table of the configured name in some schema, so a store on a separate
     * server does not depend on the pool.
     */
    String find(Connection own, Dialect dialect) throws SQLException {
        List<String> schemas = JdbcOptions.partsOf(table).size() == 1 ? schemasWithTable(own) : List.of();
        if (schemas.isEmpty()) {
            return table;
        }
        Set<String> ofUrl = versions(own, dialect, table);
        if (ofUrl.isEmpty()) {
            return follow(own, dialect, schemas);
        }
        if (schemas.size() > 1) {
            Daemons.start(() -> warnIfPoolHasOtherRecords(dialect, ofUrl), "mandate-jdbc-login");
        }
        return table;
    }

    private String follow(Connection own, Dialect dialect, List<String> schemas) throws SQLException {
        Seen seen = askPool(dialect);
        if (seen.versions.isEmpty()) {
            return table;
        }
        for (String schema : schemas) {
            if (!Collections.disjoint(seen.versions, versions(own, dialect, in(schema)))) {
                LOG.info(
                        "store-follows-pool table={} remedy=\"to make this permanent, name this table in the options"
                                + " (Spring Boot: mandate.store.jdbc.table)\"",
                        LogText.word(in(schema)));
                return in(schema);
            }
        }
        if (Collections.disjoint(seen.versions, askPool(dialect).versions)) {
            throw new StoreException(
                    "the records of table " + table + " changed during the search for its schema: try again");
        }
        if (schemas.contains(seen.schema)
                && seen.user.equals(own.getMetaData().getUserName())
                && versions(own, dialect, in(seen.schema)).isEmpty()) {
            throw new StoreException("the application's pool has elections in table " + in(seen.schema) + ", which"
                    + " the login of the store's URL cannot read: grant it SELECT, INSERT and UPDATE, or name a table"
                    + " with its schema (Spring Boot: mandate.store.jdbc.table)");
        }
        return table;
    }

    /**
     * Warns if the pool leads to another table that also has records. Either table may be the one that the other
     * instances use, so only the user can decide.
     */
    private void warnIfPoolHasOtherRecords(Dialect dialect, Set<String> ofUrl) {
        try {
            Seen seen = askPool(dialect);
            if (!seen.versions.isEmpty() && Collections.disjoint(seen.versions, ofUrl)) {
                LOG.warn(
                        "store-has-two-tables table={} cause=\"the URL and the application's pool lead to"
                                + " different tables, and both have records\" consequence=\"the URL's table is used\""
                                + " remedy=\"name the table of the other instances with its schema (Spring Boot:"
                                + " mandate.store.jdbc.table)\"",
                        LogText.word(table));
            }
        } catch (SQLException unreachable) {
            LOG.debug("pool-not-asked cause=\"{}\"", LogText.escaped(unreachable.getMessage()));
        }
    }

    private Seen askPool(Dialect dialect) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            DatabaseMetaData server = connection.getMetaData();
            if (leadsElsewhere(url, Objects.requireNonNullElse(server.getURL(), url))) {
                return Seen.NOTHING;
            }
            // Query in auto-commit mode. Not every pool rolls back, and the application must not inherit a snapshot or
            // a failed transaction.
            return new Transactions().run(connection, committing -> {
                String schema = dialect == Dialect.MYSQL ? committing.getCatalog() : committing.getSchema();
                String user = String.valueOf(server.getUserName());
                return new Seen(versions(committing, dialect, table), String.valueOf(schema), user);
            });
        } catch (IllegalStateException noTarget) {
            // Treat this as no records. A data source that routes by the calling thread has no target for the store's
            // threads.
            return Seen.NOTHING;
        }
    }

    /**
     * Whether the store's URL names a different database than the pool's URL, or a schema that the pool's URL lacks.
     */
    static boolean leadsElsewhere(String url, String ofPool) {
        return !database(url).equals(database(ofPool)) || !schemas(ofPool).containsAll(schemas(url));
    }

    private static String database(String url) {
        return url.contains("//") ? DATABASE.matcher(url).replaceFirst("$1") : "";
    }

    private static List<String> schemas(String url) {
        return SCHEMA.matcher(url).results().map(MatchResult::group).toList();
    }

    private String in(String schema) {
        return '"' + schema.replace("\"", "\"\"") + "\"." + table;
    }

    /** Returns the schemas (on MySQL, the catalogs) that have a table with the store's name. */
    private List<String> schemasWithTable(Connection own) throws SQLException {
        DatabaseMetaData server = own.getMetaData();
        String name = JdbcOptions.partsOf(table).getFirst();
        if (!table.startsWith("\"") && server.storesUpperCaseIdentifiers()) {
            name = name.toUpperCase(Locale.ROOT);
        } else if (!table.startsWith("\"") && server.storesLowerCaseIdentifiers()) {
            name = name.toLowerCase(Locale.ROOT);
        }
        List<String> schemas = new ArrayList<>();
        // Compare the names again below, because getTables takes a pattern, in which an underscore matches any
        // character.
        try (ResultSet tables = server.getTables(null, null, name, null)) {
            while (tables.next()) {
                String catalog = tables.getString("TABLE_CAT");
                String schema = tables.getString("TABLE_SCHEM");
                if (name.equalsIgnoreCase(tables.getString("TABLE_NAME"))) {
                    schemas.add(Objects.requireNonNullElse(schema == null ? catalog : schema, ""));
                }
            }
        }
        schemas.removeIf(String::isEmpty);
        return schemas;
    }

    /** Returns the versions of some records. The result is also empty if this user sees no such table. */
    private static Set<String> versions(Connection connection, Dialect dialect, String table) throws SQLException {
        Set<String> versions = new HashSet<>();
        try (Statement statement = connection.createStatement()) {
            statement.setMaxRows(VERSIONS_MAX);
            try (ResultSet rows =
                    statement.executeQuery("SELECT version FROM " + dialect.inSql(table) + " ORDER BY name DESC")) {
                while (rows.next()) {
                    versions.add(rows.getString(1));
                }
            }
        } catch (SQLException failure) {
            if (!SqlFailures.isOfDefinition(failure) && !NO_DATABASE.equals(failure.getSQLState())) {
                throw failure;
            }
        }
        return versions;
    }
}
