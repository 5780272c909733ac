package io.mandate.store.jdbc;

import io.mandate.election.store.records.CasStore.VersionedRecord;
import io.mandate.election.store.records.CasStore.Witness;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Executes the reads and the compare-and-set writes on the store's table. Each operation is a single auto-committed
 * statement, so its result is the same at every isolation level from READ COMMITTED up. Immutable.
 */
final class RecordTable {
    private static final Pattern NOT_PRINTABLE = Pattern.compile("[^ -~]");

    /** The arguments of a compare-and-set. */
    record Write(
            String name,
            String expectedVersion,
            String content,
            String summary,
            @Nullable Witness precondition) {}

    /**
     * The result of a read.
     *
     * @param settings the value of {@link RecordSql#settings}, or an empty string if the query does not include it
     */
    record Read(List<VersionedRecord> records, String settings) {}

    private final RecordSql sql;
    private final TableSetup setup;
    private final Duration timeout;
    private final boolean notifies;

    /** @param notifies whether writes send a notification to other processes, if the database supports that */
    RecordTable(RecordSql sql, Duration timeout, boolean notifies) {
        this.sql = sql;
        this.setup = new TableSetup(sql);
        this.timeout = timeout;
        this.notifies = notifies && sql.isPostgresItself();
    }

    /** Reads records with one query, for {@link io.mandate.election.store.records.CasStore#readAll}. */
    Read read(Connection connection, List<String> names) throws SQLException {
        return setup.run(connection, () -> select(connection, names));
    }

    private Read select(Connection connection, List<String> names) throws SQLException {
        // Round the number of parameters up to a power of two, because databases and drivers cache a plan for each
        // statement text.
        int places = Integer.highestOneBit(2 * names.size() - 1);
        Map<String, VersionedRecord> found = new HashMap<>();
        String timeline = "";
        String settings = "";
        boolean asks = !sql.settings().isEmpty();
        try (PreparedStatement statement = prepare(connection, sql.select(places))) {
            if (asks) {
                statement.setString(1, sql.table());
            }
            for (int place = 0; place < places; place++) {
                statement.setString(place + (asks ? 2 : 1), names.get(Math.min(place, names.size() - 1)));
            }
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    timeline = Discovery.requirePrimary(sql.table(), rows.getString(1));
                    settings = asks ? rows.getString(5) : "";
                    String name = rows.getString(2);
                    if (name != null) {
                        found.put(name, record(rows.getString(3), timeline, rows.getBytes(4)));
                    }
                }
            }
        }
        VersionedRecord absent = record("", timeline, new byte[0]);
        return new Read(
                names.stream().map(name -> found.getOrDefault(name, absent)).toList(), settings);
    }

    /** Returns the record names with this prefix, for {@link io.mandate.election.store.records.CasStore#existing}. */
    Set<String> existing(Connection connection, String prefix) throws SQLException {
        return setup.run(connection, () -> {
            Set<String> names = new HashSet<>();
            try (PreparedStatement statement = prepare(connection, sql.selectNames())) {
                statement.setString(1, prefix + "%");
                try (ResultSet rows = statement.executeQuery()) {
                    while (rows.next()) {
                        Discovery.requirePrimary(sql.table(), rows.getString(1));
                        Optional.ofNullable(rows.getString(2)).ifPresent(names::add);
                    }
                }
            }
            return names;
        });
    }

    private static VersionedRecord record(String stored, String timeline, byte[] content) {
        RecordVersion version = new RecordVersion(stored, timeline);
        return new VersionedRecord(new String(content, StandardCharsets.UTF_8), version.toString(), version.epoch());
    }

    /**
     * Writes a record for {@link io.mandate.election.store.records.CasStore#compareAndSet}. Returns the new version, or
     * empty if the write was refused.
     */
    Optional<String> write(Connection connection, Write write) throws SQLException {
        String name = write.name;
        Witness precondition = write.precondition;
        RecordVersion expected = RecordVersion.parse(write.expectedVersion);
        RecordVersion next = expected.next();
        boolean creates = expected.stored().isEmpty();
        if (precondition != null && (creates || !sql.isPostgresItself())) {
            return Optional.empty();
        }
        boolean written = setup.run(connection, () -> {
            try (PreparedStatement statement = prepare(connection, text(creates, write))) {
                statement.setString(1, next.stored());
                statement.setBytes(2, write.content.getBytes(StandardCharsets.UTF_8));
                // Reduce the summary to printable ASCII, which every character set has. The loss is harmless, because
                // only people read it.
                statement.setString(3, NOT_PRINTABLE.matcher(write.summary).replaceAll("?"));
                statement.setString(4, name);
                int place = 5;
                if (!creates) {
                    statement.setString(place++, expected.stored());
                }
                if (sql.writesNameTimeline()) {
                    statement.setString(place++, expected.timeline());
                }
                if (precondition != null) {
                    statement.setString(place++, precondition.name());
                    statement.setString(
                            place, RecordVersion.parse(precondition.version()).stored());
                }
                boolean changed = hasWritten(statement, name);
                if (sql.dialect() == Dialect.POSTGRESQL) {
                    PostgresDriver.requireReplicated(statement);
                }
                return changed;
            } catch (SQLException failure) {
                if (creates && SqlFailures.isDuplicate(failure)) {
                    return false;
                }
                throw failure;
            }
        });
        return written ? Optional.of(next.toString()) : Optional.empty();
    }

    private String text(boolean creates, Write write) {
        String update = sql.update(timeout) + (write.precondition == null ? "" : sql.precondition());
        return sql.dialect().rowCount().text(creates ? sql.insert(timeout) : update) + notification(write.name);
    }

    private String notification(String name) {
        return notifies ? Notifications.clause(name) : "";
    }

    private boolean hasWritten(PreparedStatement statement, String name) throws SQLException {
        if (notification(name).isEmpty()) {
            return sql.dialect().rowCount().execute(statement) > 0;
        }
        try (ResultSet notified = statement.executeQuery()) {
            return notified.next();
        }
    }

    private PreparedStatement prepare(Connection connection, String text) throws SQLException {
        return prepare(connection, sql.dialect(), text, timeout);
    }

    /**
     * Prepares a statement with a timeout, so that the database ends it and keeps no session waiting for a row lock.
     */
    static PreparedStatement prepare(Connection connection, Dialect dialect, String text, Duration timeout)
            throws SQLException {
        PreparedStatement statement = connection.prepareStatement(text);
        // Set no timeout on H2, which would apply it to the whole connection, and has its own limit for waits.
        if (dialect != Dialect.H2) {
            statement.setQueryTimeout(RecordSql.seconds(timeout));
        }
        return statement;
    }
}
