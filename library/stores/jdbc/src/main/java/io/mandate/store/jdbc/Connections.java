package io.mandate.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * The source of a JDBC store's connections: the application's data source, or connections that the store opens itself.
 * Thread-safe.
 */
interface Connections extends AutoCloseable {
    /** Returns a connection. It may block indefinitely. */
    Connection take() throws SQLException;

    /** Like {@link #take()}, with a timeout for the validation of an idle connection. */
    default Connection take(int testSeconds) throws SQLException {
        return take();
    }

    void giveBack(Connection connection) throws SQLException;

    /** Closes a connection that is broken or leads to the wrong server. Call it instead of {@link #giveBack}. */
    void discard(Connection connection) throws SQLException;

    /** Whether connections are scarce, so that each one that the store keeps may be one that the application lacks. */
    default boolean areScarce() {
        return false;
    }

    /** Whether a connection that was taken here is the store's own, so that nobody else will use its session. */
    default boolean isOwn(Connection connection) {
        return false;
    }

    /** Whether all connections are borrowed from a data source, which may have only a single connection. */
    default boolean isBorrowed() {
        return false;
    }

    @Override
    void close();

    /** Returns a source that borrows from the user's data source. Closing it leaves the data source open. */
    static Connections of(DataSource dataSource) {
        return new Connections() {
            @Override
            public Connection take() throws SQLException {
                Connection connection = dataSource.getConnection();
                if (connection == null) {
                    throw new SQLException("the data source returned null instead of a connection");
                }
                return connection;
            }

            @Override
            public void giveBack(Connection connection) throws SQLException {
                connection.close();
            }

            // Aborts the connection, which is JDBC's only way to make a pool drop it. It then runs a statement that
            // must fail, because HikariCP would otherwise lend the connection out once more.
            @Override
            public void discard(Connection connection) throws SQLException {
                try (connection) {
                    connection.abort(Runnable::run);
                    Queries.execute(connection, "SELECT 1");
                } catch (SQLException expected) {
                    // The statement was meant to fail, because that shows the pool that the connection is broken.
                }
            }

            @Override
            public boolean isBorrowed() {
                return true;
            }

            @Override
            public void close() {}
        };
    }
}
