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

    /** As {@link #take()}, with a limit for the test of an idle connection. */
    default Connection take(int testSeconds) throws SQLException {
        return take();
    }

    void giveBack(Connection connection) throws SQLException;

    /** Closes a connection that is broken or leads to the wrong server. Call it instead of {@link #giveBack}. */
    void discard(Connection connection) throws SQLException;

    /** Whether the application may lack a connection for each one that the store keeps. */
    default boolean areScarce() {
        return false;
    }

    /** Whether a connection that was taken here is the store's own, so that nobody else will use its session. */
    default boolean isOwn(Connection connection) {
        return false;
    }

    /** Whether all its connections come from a data source, which may have no more than one. */
    default boolean isBorrowed() {
        return false;
    }

    @Override
    void close();

    /** The connections of a user's data source, which stays open. */
    static Connections of(DataSource dataSource) {
        return new Connections() {
            @Override
            public Connection take() throws SQLException {
                Connection connection = dataSource.getConnection();
                if (connection == null) {
                    throw new SQLException("the data source returned null and no connection");
                }
                return connection;
            }

            @Override
            public void giveBack(Connection connection) throws SQLException {
                connection.close();
            }

            /**
             * An abort is all that JDBC has to make a pool drop a connection. HikariCP would lend it out once more
             * unless it has seen a statement fail on it.
             */
            @Override
            public void discard(Connection connection) throws SQLException {
                try (connection) {
                    connection.abort(Runnable::run);
                    Queries.execute(connection, "SELECT 1");
                } catch (SQLException expected) {
                    // The pool knows now.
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
