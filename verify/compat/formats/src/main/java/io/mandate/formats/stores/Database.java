package io.mandate.formats.stores;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A database whose tables are saved as SQL: their definitions, as the database reports them, and their rows. */
public final class Database implements Saved {
    private static final String END = ";\n";

    private static final MySqlServer MARIADB = new MySqlServer(MySqlProcess::startMariaDb);
    private static final MySqlServer MYSQL = new MySqlServer(MySqlProcess::startMySql);

    private static @Nullable EmbeddedPostgres postgres;
    private static int postgresDatabases;

    private final DataSource source;
    private final String bytesOfText;
    private final Closeable server;

    private Database(DataSource source, String bytesOfText, Closeable server) {
        this.source = source;
        this.bytesOfText = bytesOfText;
        this.server = server;
    }

    public static Database h2() throws SQLException {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        // The database lives as long as a connection to it.
        Connection keeper = source.getConnection();
        return new Database(source, "STRINGTOUTF8(%s)", () -> {
            try {
                keeper.close();
            } catch (SQLException failed) {
                throw new IOException(failed);
            }
        });
    }

    /** A new database on a server that all callers share, because its start takes seconds. It ends with the JVM. */
    public static synchronized Database postgresql() throws IOException, SQLException {
        if (postgres == null) {
            postgres = Postgres.start(
                    server -> server.setServerConfig("fsync", "on").setServerConfig("synchronous_commit", "on"));
        }
        String name = "fixture" + ++postgresDatabases;
        execute(postgres.getPostgresDatabase(), "CREATE DATABASE " + name);
        return new Database(postgres.getDatabase("postgres", name), "convert_to(%s, 'UTF8')", () -> {});
    }

    /** As {@link #postgresql}, on MariaDB. */
    public static Database mariaDb() throws Exception {
        return new Database(new MariaDbDataSource(MARIADB.newDatabase()), "%s", () -> {});
    }

    /** As {@link #postgresql}, on MySQL. */
    public static Database mySql() throws Exception {
        MysqlDataSource source = new MysqlDataSource();
        source.setUrl(MYSQL.newDatabase());
        return new Database(source, "%s", () -> {});
    }

    /** A server of MySQL or MariaDB, which starts when it is first needed. */
    private static final class MySqlServer {
        private final Callable<String> start;
        private @Nullable String url;
        private int databases;

        MySqlServer(Callable<String> start) {
            this.start = start;
        }

        /** Returns a URL whose statements may come several at a time, as in a fixture. */
        synchronized String newDatabase() throws Exception {
            if (url == null) {
                url = start.call();
            }
            String name = "fixture" + ++databases;
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE DATABASE " + name + " CHARACTER SET utf8mb4");
            }
            return url.replaceFirst("/\\w+\\?", "/" + name + "?") + "&allowMultiQueries=true";
        }
    }

    /** Whether the database is MySQL or MariaDB. */
    public static boolean isMySql(Connection connection) throws SQLException {
        return connection.getMetaData().getDatabaseProductName().matches("MySQL|MariaDB");
    }

    /** Creates a schema on PostgreSQL, and returns this database with that schema as its default. */
    public Database newSchema(String name) throws SQLException {
        execute("CREATE SCHEMA " + name);
        PGSimpleDataSource own = source.unwrap(PGSimpleDataSource.class);
        PGSimpleDataSource inSchema = new PGSimpleDataSource();
        inSchema.setUrl(own.getUrl());
        inSchema.setUser(own.getUser());
        inSchema.setCurrentSchema(name);
        return new Database(inSchema, bytesOfText, () -> {});
    }

    public DataSource source() {
        return source;
    }

    public void execute(String sql) throws SQLException {
        execute(source, sql);
    }

    private static void execute(DataSource source, String sql) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Runs a script as {@code psql} or {@code mysql} does. The latter splits it at the delimiter that it declares. */
    public void run(String script) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            for (String sql : script.replaceAll("(?m)^DELIMITER .*\n", "").split("\n//\n", -1)) {
                if (!sql.isBlank()) {
                    statement.execute(sql);
                }
            }
        }
    }

    /** Creates an application's own table, which a guard protects. */
    public void createLedger() throws SQLException {
        execute("CREATE TABLE ledger (content VARCHAR(1000) NOT NULL); INSERT INTO ledger VALUES ('')");
    }

    public String ledger() throws SQLException {
        return query("SELECT content FROM ledger");
    }

    public static void appendToLedger(Connection connection, String line) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement("UPDATE ledger SET content = CONCAT(content, ?)")) {
            update.setString(1, line);
            update.executeUpdate();
        }
    }

    /** The first column of the first row. */
    public String query(String sql) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getString(1);
        }
    }

    @Override
    public void load(Path fixture) throws IOException, SQLException {
        execute(Files.readString(fixture));
    }

    @Override
    public void save(Path fixture) throws IOException, SQLException {
        StringBuilder sql = new StringBuilder();
        try (Connection connection = source.getConnection();
                ResultSet tables = connection
                        .getMetaData()
                        .getTables(connection.getCatalog(), connection.getSchema(), "%", new String[] {"TABLE"})) {
            while (tables.next()) {
                String table = tables.getString("TABLE_NAME");
                sql.append(definition(connection, table)).append(END);
                rows(connection, table).forEach(insert -> sql.append(insert).append(END));
            }
        }
        Files.writeString(fixture, sql);
    }

    private static String definition(Connection connection, String table) throws SQLException {
        if (isMySql(connection)) {
            try (Statement statement = connection.createStatement();
                    ResultSet shown = statement.executeQuery("SHOW CREATE TABLE " + table)) {
                shown.next();
                return shown.getString(2);
            }
        }
        StringJoiner parts = new StringJoiner(", ", "CREATE TABLE " + table + " (", ")");
        DatabaseMetaData catalog = connection.getMetaData();
        try (ResultSet column = catalog.getColumns(null, connection.getSchema(), table, "%")) {
            while (column.next()) {
                String type = column.getString("TYPE_NAME");
                boolean sized = type.equals("varchar") || type.endsWith("VARYING");
                parts.add(column.getString("COLUMN_NAME") + " " + type
                        + (sized ? "(" + column.getLong("COLUMN_SIZE") + ")" : "")
                        + (column.getInt("NULLABLE") == DatabaseMetaData.columnNoNulls ? " NOT NULL" : ""));
            }
        }
        Map<String, List<String>> indexes = new LinkedHashMap<>();
        try (ResultSet index = catalog.getIndexInfo(null, connection.getSchema(), table, true, false)) {
            while (index.next()) {
                indexes.computeIfAbsent(index.getString("INDEX_NAME"), name -> new ArrayList<>())
                        .add(index.getString("COLUMN_NAME"));
            }
        }
        indexes.entrySet().stream()
                .map(index -> (index.getKey().matches("PRIMARY_KEY.*|.*_pkey") ? "PRIMARY KEY (" : "UNIQUE (")
                        + String.join(", ", index.getValue()) + ")")
                .sorted()
                .forEach(parts::add);
        return parts.toString();
    }

    private List<String> rows(Connection connection, String table) throws SQLException {
        List<String> inserts = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT * FROM " + table + " ORDER BY 1")) {
            while (row.next()) {
                StringJoiner values = new StringJoiner(", ", "INSERT INTO " + table + " VALUES (", ")");
                for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
                    values.add(literal(row.getObject(column)));
                }
                inserts.add(values.toString());
            }
        }
        return inserts;
    }

    private String literal(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return bytesOfText.replace("%s", literal(new String(bytes, StandardCharsets.UTF_8)));
        }
        return value instanceof String text ? "'" + text.replace("'", "''") + "'" : String.valueOf(value);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
