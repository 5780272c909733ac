package io.mandate.election.internal.jdbc.sessions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the application's other data sources for a session's database. They write the fence for a login that cannot,
 * and end the stale sessions that only their own login may end.
 */
@FunctionalInterface
interface OtherLogins {
    OtherLogins NONE = own -> List.of();

    /**
     * One of those data sources.
     *
     * @param home the schema in which its sessions find the fence by default; null if they have none
     */
    record Login(Connections connections, @Nullable String home) {}

    List<Login> beside(Connection own) throws SQLException;
}
