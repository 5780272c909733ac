package io.mandate.election.internal.jdbc.sql;

import static io.mandate.election.internal.jdbc.sql.DriverInternals.get;
import static io.mandate.election.internal.jdbc.sql.DriverInternals.unwrapped;
import static io.mandate.election.internal.jdbc.sql.DriverInternals.warnOnce;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What the drivers of MariaDB and MySQL tell about their reconnection. With a failover URL or {@code autoReconnect},
 * they replace a connection's session without closing the connection. No method makes a request. Immutable.
 */
public final class Reconnection {
    private static final String REPLICATION = "com.mysql.cj.jdbc.ha.ReplicationConnection";

    private enum Driver {
        MARIADB,
        CONNECTOR_J,
        OTHER
    }

    /** Whether a class is a connection of Connector/J. With several hosts, that is a dynamic proxy. */
    private static final ClassValue<Boolean> CONNECTOR_J_TYPES = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return Class.forName("com.mysql.cj.jdbc.JdbcConnection", false, type.getClassLoader())
                        .isAssignableFrom(type);
            } catch (ClassNotFoundException otherDriver) {
                return false;
            }
        }
    };

    private final Connection physical;
    private final Driver driver;

    private Reconnection(Connection physical, Driver driver) {
        this.physical = physical;
        this.driver = driver;
    }

    /** Returns the view of a connection from {@link DriverInternals#physical}. */
    public static Reconnection of(Connection physical) {
        Driver driver = Driver.OTHER;
        if (physical.getClass().getPackageName().equals("org.mariadb.jdbc")) {
            driver = Driver.MARIADB;
        } else if (CONNECTOR_J_TYPES.get(physical.getClass())) {
            driver = Driver.CONNECTOR_J;
        }
        return new Reconnection(physical, driver);
    }

    /**
     * Returns an object whose identity stands for the connection's present session. For a driver that never reconnects,
     * and for a closed connection, that is the connection itself.
     */
    public Object session() {
        try {
            return switch (driver) {
                case MARIADB -> get(physical, "getContext");
                case CONNECTOR_J -> get(get(physical, "getSession"), "getServerSession");
                case OTHER -> physical;
            };
        } catch (ReflectiveOperationException closedOrOtherVersion) {
            warnOnce("session", closedOrOtherVersion);
            return physical;
        }
    }

    /** Whether {@code setReadOnly} makes the driver switch between a session on the primary and one on a replica. */
    public boolean followsReadOnly() throws SQLException {
        return driver == Driver.CONNECTOR_J
                ? unwrapped(physical, REPLICATION) != null
                : ofMariaDb("haMode").matches("REPLICATION|LOAD_BALANCE_READ");
    }

    /**
     * Turns Connector/J's {@code autoReconnect} off, because it reconnects within the call that sends a statement, so
     * that no check before that call can notice. Returns the action that restores the setting.
     */
    public Runnable suspend() {
        return turnOff("autoReconnect");
    }

    /**
     * Keeps Connector/J from asking whether the session is read-only, and returns the action that restores the setting.
     * In such a session the driver would refuse each call of a procedure, even of one that only reads.
     */
    public Runnable hideReadOnlySession() {
        return turnOff("readOnlyPropagatesToServer");
    }

    private Runnable turnOff(String name) {
        try {
            if (driver == Driver.CONNECTOR_J) {
                Object setting = ofConnectorJ(name);
                if (Boolean.TRUE.equals(get(setting, "getValue"))) {
                    set(setting, false);
                    return () -> set(setting, true);
                }
            }
        } catch (ReflectiveOperationException closedOrOtherVersion) {
            warnOnce("settings", closedOrOtherVersion);
        }
        return () -> {};
    }

    private static void set(Object setting, boolean value) {
        try {
            setting.getClass().getMethod("setValue", Object.class).invoke(setting, value);
        } catch (ReflectiveOperationException otherVersion) {
            warnOnce("settings", otherVersion);
        }
    }

    /** Returns why the driver cannot keep a job on a marked session, with the remedy; empty if it can. */
    public Optional<String> flaw() throws SQLException {
        if (ofMariaDb("transactionReplay").equals("true")
                && !ofMariaDb("haMode").equals("NONE")) {
            return Optional.of("its driver replays an ended transaction in a new session; remove transactionReplay");
        }
        return driver == Driver.CONNECTOR_J && balancesTransactions()
                ? Optional.of("its driver changes the session after each commit; set"
                        + " ha.loadBalanceStrategy=serverAffinity and serverAffinityOrder, or use the URL for failover,"
                        + " which lists its hosts without 'loadbalance:' or 'replication:'")
                : Optional.empty();
    }

    /** Whether Connector/J picks one of several hosts for each transaction, as it also does with several sources. */
    private boolean balancesTransactions() throws SQLException {
        try {
            Object replication = unwrapped(physical, REPLICATION);
            Object writer = replication == null ? physical : get(replication, "getSourceConnection");
            Class<?> balancer = Class.forName(
                    "com.mysql.cj.jdbc.ha.LoadBalancedConnectionProxy",
                    false,
                    physical.getClass().getClassLoader());
            Object handler =
                    writer != null && Proxy.isProxyClass(writer.getClass()) ? Proxy.getInvocationHandler(writer) : null;
            if (!balancer.isInstance(handler)) {
                return false;
            }
            // The URL does not tell, because the driver makes one up for the sources.
            Field hosts = balancer.getSuperclass().getDeclaredField("hostsList");
            hosts.setAccessible(true);
            String strategy = String.valueOf(get(ofConnectorJ("ha.loadBalanceStrategy"), "getValue"));
            return ((List<?>) hosts.get(handler)).size() > 1
                    && !strategy.toLowerCase(Locale.ROOT).contains("serveraffinity");
        } catch (ReflectiveOperationException | InaccessibleObjectException otherVersion) {
            warnOnce("load-balancing", otherVersion);
            return false;
        }
    }

    private Object ofConnectorJ(String setting) throws ReflectiveOperationException {
        Object settings = get(physical, "getPropertySet");
        return settings.getClass().getMethod("getProperty", String.class).invoke(settings, setting);
    }

    /** Returns a setting of MariaDB's driver as text, or the empty string for another driver. */
    private String ofMariaDb(String setting) {
        try {
            return driver == Driver.MARIADB
                    ? get(get(session(), "getConf"), setting).toString()
                    : "";
        } catch (ReflectiveOperationException otherVersion) {
            warnOnce("failover", otherVersion);
            return "";
        }
    }
}
