package io.mandate.election.internal.jdbc.sessions;

import java.sql.Connection;
import java.sql.SQLException;

/** Opens further connections to the database of the session in question. */
@FunctionalInterface
public interface Connections {
    Connection open() throws SQLException;
}
