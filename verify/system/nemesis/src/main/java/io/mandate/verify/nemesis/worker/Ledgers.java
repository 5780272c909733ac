package io.mandate.verify.nemesis.worker;

import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.file.FileVersion;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.fixtures.PostgresReplicas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/**
 * The resources. Each is a list of entries, to which only its leader may add: one in a file, the others in a table.
 * These methods write whatever they are given.
 */
public record Ledgers(DataSource database, String scenario, Path directory) {
    public static final String TABLE = "table";
    public static final String FILE = "file";
    public static final String LOCK = "lock";
    public static final String SLOTS = "slots";
    public static final String RUNS = "runs";
    public static final String PARTITION = "partition-";
    public static final int PARTITIONS = 3;

    /**
     * One write.
     *
     * @param id unique among all writes
     * @param token of its term. Libraries without tokens get the time at which the term began
     * @param slot that of a scheduled run, and a dash otherwise
     */
    public record Entry(String id, long token, String slot) {
        String line() {
            return id + " " + token + " " + slot + "\n";
        }

        /** Returns the process and the token. Two stores may issue the same token to different processes. */
        public String term() {
            return id.replaceFirst(":.*", "") + " with token " + token;
        }

        static Entry parse(String line) {
            String[] words = line.strip().split(" ", -1);
            return new Entry(words[0], Long.parseLong(words[1]), words[2]);
        }
    }

    public static void createTables(DataSource database) throws SQLException {
        PostgresReplicas.execute(
                database,
                "CREATE TABLE ledger (applied BIGSERIAL PRIMARY KEY, resource TEXT, position BIGINT, entry TEXT)",
                "CREATE INDEX ON ledger (resource, position)");
        JdbcGuard.on(database).resource("any").build().createTables();
    }

    String nameOf(String resource) {
        return scenario + "/" + resource;
    }

    /** Returns the comment by which {@code pg_stat_activity} shows which ledger a statement writes. */
    public static String markOf(String resource) {
        return "/* " + resource + " */";
    }

    /** Returns the position of the entry, from 1. */
    long insert(Connection connection, String resource, Entry entry) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(
                "INSERT INTO ledger (resource, position, entry) SELECT ?, coalesce(max(position), 0) + 1, ?"
                        + " FROM ledger WHERE resource = ? RETURNING position " + markOf(resource))) {
            insert.setString(1, nameOf(resource));
            insert.setString(2, entry.line());
            insert.setString(3, nameOf(resource));
            try (ResultSet row = insert.executeQuery()) {
                row.next();
                return row.getLong(1);
            }
        }
    }

    Path guardedFile() {
        return directory.resolve("ledger");
    }

    Path plainFile() {
        return directory.resolve("unguarded-ledger");
    }

    /** In the order in which they were applied. */
    public List<Entry> entries(String resource) throws IOException, SQLException {
        if (resource.equals(FILE)) {
            String text = Files.exists(plainFile())
                    ? Files.readString(plainFile())
                    : FileGuard.at(guardedFile()).read().map(FileVersion::text).orElse("");
            return text.lines().map(Entry::parse).toList();
        }
        List<Entry> entries = new ArrayList<>();
        try (Connection connection = database.getConnection();
                PreparedStatement select =
                        connection.prepareStatement("SELECT entry FROM ledger WHERE resource = ? ORDER BY applied")) {
            select.setString(1, nameOf(resource));
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    entries.add(Entry.parse(rows.getString(1)));
                }
            }
        }
        return entries;
    }
}
