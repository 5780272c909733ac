package io.mandate.election.internal.jdbc.pools;

import static io.mandate.election.internal.jdbc.sql.DriverInternals.get;
import static io.mandate.election.internal.jdbc.sql.DriverInternals.unwrapped;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.GuardLog;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.spi.jdbc.DriverLogins;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Opens a connection for the guard's own statements beside a pool that is exhausted. The guard must not wait for such a
 * pool, because all of its borrowers may be waiting for the guard.
 */
public final class SpareConnections {
    /** How long a login beside the pool may wait for a session, which a pooler may not have. */
    private static final int VALID_SECONDS_MAX = 2;

    /** How many of Spring's delegating data sources are followed, in case they form a cycle. */
    private static final int WRAPPERS_MAX = 8;

    private SpareConnections() {}

    /** Gives the role that the pool's sessions have. */
    @FunctionalInterface
    public interface Role {
        String get() throws SQLException;
    }

    /** Returns a session's role on PostgreSQL, which a pool may set after the login, and otherwise the empty string. */
    public static String roleOf(Connection connection) throws SQLException {
        return Dialect.of(connection) == Dialect.POSTGRESQL
                ? Sql.of("SELECT current_setting('role')")
                        .rows(connection, Sql.UNTIMED, row -> row.getString(1))
                        .get(0)
                : "";
    }

    /** Returns null if the pool has a connection left, if it is unknown, and if the login fails. */
    public static @Nullable Connection besideExhausted(DataSource source, Role role) {
        return open(source, role, false);
    }

    /** As {@link #besideExhausted}, also if the pool has a connection left, which another thread may take first. */
    public static @Nullable Connection beside(DataSource source, Role role) {
        return open(source, role, true);
    }

    /**
     * Returns a spare connection if it has the address of another, and else closes it: a wrapper may route past the
     * pool that it unwraps to.
     */
    public static @Nullable Connection ifBeside(@Nullable Connection spare, Connection other, DataSource source)
            throws SQLException {
        // The addresses of one pool's connections may differ, because Connector/J makes some up.
        if (Pools.sizeOf(source).isPresent()) {
            return spare;
        }
        boolean isSame = false;
        try {
            isSame = spare != null
                    && Objects.equals(
                            spare.getMetaData().getURL(), other.getMetaData().getURL());
            return isSame ? spare : null;
        } finally {
            if (spare != null && !isSame) {
                spare.close();
            }
        }
    }

    private static @Nullable Connection open(DataSource source, Role role, boolean always) {
        try {
            Connection spare = logIn(source, always);
            return spare == null ? null : prepared(spare, role);
        } catch (ReflectiveOperationException | SQLException | RuntimeException failure) {
            GuardLog.of("SpareConnections")
                    .debug("no-spare-connection cause=\"{}\"", LogText.escaped(SqlFailures.summary(failure)));
            return null;
        }
    }

    private static Connection prepared(Connection spare, Role role) throws SQLException {
        try {
            if (!spare.isValid(VALID_SECONDS_MAX)) {
                throw new SQLException("the login beside the pool has got no session");
            } else if (Dialect.of(spare) == Dialect.POSTGRESQL) {
                var _ = Sql.of("SELECT set_config('role', ?, false)", role.get())
                        .rows(spare, Sql.UNTIMED, row -> true);
            }
            return spare;
        } catch (SQLException | RuntimeException failure) {
            spare.close();
            throw failure;
        }
    }

    private static @Nullable Connection logIn(DataSource source, boolean always)
            throws ReflectiveOperationException, SQLException {
        DataSource tomcat = tomcatBehind(source);
        if (tomcat != null) {
            return always || isFull(get(tomcat, "getNumActive"), get(tomcat, "getMaxActive"))
                    ? DriverLogins.tomcat(tomcat)
                    : null;
        } else if (unwrapped(source, DriverLogins.DBCP) instanceof DataSource dbcp) {
            return always || isFull(get(dbcp, "getNumActive"), get(dbcp, "getMaxTotal"))
                    ? DriverLogins.dbcp(dbcp)
                    : null;
        } else if (unwrapped(source, DriverLogins.HIKARI) instanceof DataSource hikari) {
            Object running = get(hikari, "getHikariPoolMXBean");
            if (running != null
                    && (always || isFull(get(running, "getActiveConnections"), get(hikari, "getMaximumPoolSize")))) {
                DataSource driver = (DataSource) get(running, "getUnwrappedDataSource");
                return get(hikari, "getUsername") instanceof String user
                        ? driver.getConnection(user, (String) get(hikari, "getPassword"))
                        : driver.getConnection();
            }
        }
        return null;
    }

    private static boolean isFull(Object active, Object size) {
        return (Integer) size > 0 && (Integer) active >= (Integer) size;
    }

    /** Tomcat's pool does not answer {@code unwrap}, so the targets of Spring's wrappers are followed. */
    private static @Nullable DataSource tomcatBehind(DataSource source) {
        return Stream.iterate(source, each -> each != null, SpareConnections::targetOf)
                .limit(WRAPPERS_MAX)
                .filter(each -> Stream.<Class<?>>iterate(each.getClass(), type -> type != null, Class::getSuperclass)
                        .anyMatch(type -> type.getName().equals(DriverLogins.TOMCAT)))
                .findFirst()
                .orElse(null);
    }

    private static @Nullable DataSource targetOf(DataSource wrapper) {
        try {
            return get(wrapper, "getTargetDataSource") instanceof DataSource target ? target : null;
        } catch (ReflectiveOperationException noWrapper) {
            return null;
        }
    }
}
