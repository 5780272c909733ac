package io.mandate.election.spi.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import javax.sql.DataSource;

/**
 * Logs in with the URL, credentials and driver's properties of a pool, but outside that pool. The pool's settings for
 * new sessions, such as its initial SQL, are not applied. This class is for adapters, and is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class DriverLogins {
    /** The name of HikariCP's data source. */
    public static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";

    /** The name of the superclass of Tomcat's data source. */
    public static final String TOMCAT = "org.apache.tomcat.jdbc.pool.DataSourceProxy";

    /** The name of the class in which Tomcat's pool keeps a connection. */
    public static final String TOMCAT_CONNECTION = "org.apache.tomcat.jdbc.pool.PooledConnection";

    /** The name of DBCP 2's data source. */
    public static final String DBCP = "org.apache.commons.dbcp2.BasicDataSource";

    private DriverLogins() {}

    /**
     * Logs in as Tomcat's pool does.
     *
     * @throws ReflectiveOperationException if the pool's version is unknown, or with the driver's failure as its cause
     */
    public static Connection tomcat(DataSource pool) throws ReflectiveOperationException {
        Method properties = pool.getClass().getMethod("getPoolProperties");
        Method started = pool.getClass().getMethod("createPool");
        Class<?> type =
                Class.forName(TOMCAT_CONNECTION, true, started.getReturnType().getClassLoader());
        Object single = type.getConstructor(properties.getReturnType(), started.getReturnType())
                .newInstance(properties.invoke(pool), started.invoke(pool));
        type.getMethod("connect").invoke(single);
        return (Connection) type.getMethod("getConnection").invoke(single);
    }

    /**
     * Logs in as DBCP 2 does.
     *
     * @throws ReflectiveOperationException if the pool's version is unknown, or with the driver's failure as its cause
     */
    public static Connection dbcp(DataSource pool) throws ReflectiveOperationException {
        // Call the pool's non-public factory method, because the driver's properties have no public getter.
        Method factory = Class.forName(DBCP, false, pool.getClass().getClassLoader())
                .getDeclaredMethod("createConnectionFactory");
        factory.setAccessible(true);
        return (Connection)
                factory.getReturnType().getMethod("createConnection").invoke(factory.invoke(pool));
    }
}
