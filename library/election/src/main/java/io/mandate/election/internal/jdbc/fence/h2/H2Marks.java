package io.mandate.election.internal.jdbc.fence.h2;

import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.FenceVersion;
import io.mandate.election.internal.jdbc.fence.SessionMark;
import io.mandate.election.internal.jdbc.fence.SessionMarks;
import io.mandate.election.internal.jdbc.fence.operations.OperationTable;
import io.mandate.election.internal.jdbc.sql.Identifiers;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Marks a session of H2, which has no named locks, with a row of the operations' table. The row's result identifies the
 * session by its id and its start, and its token is the stamp. A row whose session has ended counts for nothing, and
 * the next successor deletes it.
 */
public final class H2Marks implements SessionMarks {
    private static final String SESSIONS = " FROM INFORMATION_SCHEMA.SESSIONS WHERE ";
    private static final String IDENTITY = "CONCAT(SESSION_ID, ' ', SESSION_START)";

    @Override
    public @Nullable SessionMark markIf(FenceTable table, Sql condition) throws SQLException {
        Connection connection = table.connection();
        long id = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
        Sql admitting = Sql.of(" FROM " + table.name() + " WHERE resource = ? AND ", table.resource())
                .plus(condition);
        Sql insert = Sql.of("INSERT INTO " + operations(table.name()))
                .plus(" (resource, operation_id, operation_number, token, recorded_millis, result)")
                .plus(" SELECT resource, '" + id + "', " + id + ", " + FenceVersion.stampOfRow() + ", 0,")
                .plus(" (SELECT " + IDENTITY + SESSIONS + "SESSION_ID = SESSION_ID())")
                .plus(admitting);
        if (insert.write(connection, Sql.UNTIMED) == 0) {
            return null;
        }
        List<Long> versions = Sql.of("SELECT version").plus(admitting).rows(connection, Sql.UNTIMED, r -> r.getLong(1));
        String schema = connection.getSchema();
        String qualified = table.name().equals(FenceTable.NAME)
                ? Identifiers.of(connection).quoted(schema) + "." + FenceTable.NAME
                : table.name();
        SessionMark mark = new SessionMark(
                id + " " + table.resource(), qualified, versions.isEmpty() ? 0 : versions.get(0), schema);
        if (versions.isEmpty()) {
            unmark(connection, mark);
            return null;
        }
        return mark;
    }

    @Override
    public SessionMark copy(Connection connection, SessionMark other) {
        throw new AssertionError("H2's driver reports no open transaction, so every session marks itself");
    }

    @Override
    public Removal unmark(Connection connection, SessionMark mark) throws SQLException {
        String[] idAndResource = mark.key().split(" ", 2);
        int deleted = Sql.of("DELETE FROM " + operations(mark.table()))
                .plus(" WHERE operation_id = ? AND resource = ?", idAndResource[0], idAndResource[1])
                .write(connection, Sql.UNTIMED);
        return new Removal(deleted > 0, connection.getSchema());
    }

    @Override
    public List<Long> holders(FenceTable table, long stamp) throws SQLException {
        Sql.of("DELETE FROM " + operations(table.name()) + " WHERE resource = ? AND token = ?", table.resource(), stamp)
                .plus(" AND result NOT IN (SELECT " + IDENTITY + SESSIONS + "TRUE)")
                .write(table.connection(), Sql.UNTIMED);
        return Sql.of("SELECT SESSION_ID")
                .plus(marked(table, stamp))
                .rows(table.connection(), Sql.UNTIMED, row -> row.getLong(1));
    }

    @Override
    public Optional<String> end(FenceTable table, long stamp) throws SQLException {
        var _ = Sql.of("SELECT ABORT_SESSION(SESSION_ID)")
                .plus(marked(table, stamp))
                .rows(table.connection(), Sql.UNTIMED, row -> row.getBoolean(1));
        return Optional.empty();
    }

    private static Sql marked(FenceTable table, long stamp) {
        return Sql.of(SESSIONS + "SESSION_ID <> SESSION_ID() AND " + IDENTITY + " IN (SELECT result FROM ")
                .plus(operations(table.name()) + " WHERE resource = ? AND token = ?)", table.resource(), stamp);
    }

    private static String operations(String fences) {
        return fences.substring(0, fences.length() - FenceTable.NAME.length()) + OperationTable.NAME;
    }

    @Override
    public String home(Connection connection) throws SQLException {
        return connection.getSchema();
    }

    @Override
    public String identity(Connection connection) throws SQLException {
        return connection.getMetaData().getURL() + " " + connection.getSchema();
    }

    @Override
    public boolean isReplica(Connection connection) throws SQLException {
        return connection.getMetaData().isReadOnly();
    }

    @Override
    public Optional<String> flaw(Connection connection) throws SQLException {
        long administrators = Sql.of("SELECT COUNT(*) FROM INFORMATION_SCHEMA.USERS")
                .plus(" WHERE UPPER(USER_NAME) = UPPER(CURRENT_USER) AND IS_ADMIN")
                .number(connection);
        return administrators > 0
                ? Optional.empty()
                : Optional.of("its user is no administrator, and H2 shows other users only their own session");
    }

    @Override
    public Optional<Long> sessionId(Connection connection) {
        return Optional.empty();
    }
}
