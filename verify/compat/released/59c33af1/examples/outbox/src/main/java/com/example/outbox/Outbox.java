package com.example.outbox;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * One partition of the table in schema.sql.
 *
 * <p>There is no cursor such as "the last id that was sent". Ids are drawn at the insert, so a row can commit after
 * rows with larger ids, and a cursor would skip it. Here it joins the next batch.
 */
record Outbox(int partition) {
    private static final int BATCH_ROWS_MAX = 100;

    record Row(UUID batch, String topic, String key, String payload) {}

    boolean isEmpty(Connection connection) throws SQLException {
        try (PreparedStatement statement = prepare(connection, "SELECT 1 FROM outbox WHERE part = ? LIMIT 1");
                ResultSet found = statement.executeQuery()) {
            return !found.next();
        }
    }

    /** The batch that an earlier leader has left, or else a new one. A batch never changes once it is committed. */
    List<Row> claim(Connection connection) throws SQLException {
        List<Row> left = claimed(connection);
        if (!left.isEmpty()) {
            return left;
        }
        String sql = """
                WITH next AS (SELECT id FROM outbox WHERE part = ? ORDER BY id LIMIT ?)
                UPDATE outbox SET batch = ? FROM next WHERE outbox.id = next.id""";
        try (PreparedStatement statement = prepare(connection, sql)) {
            statement.setInt(2, BATCH_ROWS_MAX);
            statement.setObject(3, UUID.randomUUID());
            statement.executeUpdate();
        }
        return claimed(connection);
    }

    private List<Row> claimed(Connection connection) throws SQLException {
        String sql = "SELECT batch, topic, key, payload FROM outbox WHERE part = ? AND batch IS NOT NULL ORDER BY id";
        try (PreparedStatement statement = prepare(connection, sql);
                ResultSet row = statement.executeQuery()) {
            List<Row> rows = new ArrayList<>();
            while (row.next()) {
                rows.add(new Row(row.getObject(1, UUID.class), row.getString(2), row.getString(3), row.getString(4)));
            }
            return rows;
        }
    }

    int delete(Connection connection, UUID batch) throws SQLException {
        try (PreparedStatement statement = prepare(connection, "DELETE FROM outbox WHERE part = ? AND batch = ?")) {
            statement.setObject(2, batch);
            return statement.executeUpdate();
        }
    }

    /** The first parameter of every statement is the partition. */
    private PreparedStatement prepare(Connection connection, String sql) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        statement.setInt(1, partition);
        return statement;
    }
}
