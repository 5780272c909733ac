package io.mandate.election.internal.jdbc.pools;

import java.lang.reflect.Method;
import java.sql.Connection;
import javax.sql.DataSource;

/**
 * Logs in with the URL, credentials and driver's properties of a pool, but outside that pool. The pool's settings for
 * new sessions, such as its initial SQL, are not applied. The JDBC store uses this class too.
 */
public final class DriverLogins {
    public static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";
    public static final String TOMCAT = "org.apache.tomcat.jdbc.pool.DataSourceProxy";
    public static final String DBCP = "org.apache.commons.dbcp2.BasicDataSource";

    private DriverLogins() {}

    public static Connection tomcat(DataSource pool) throws ReflectiveOperationException {
        Method properties = pool.getClass().getMethod("getPoolProperties");
        Method started = pool.getClass().getMethod("createPool");
        Class<?> type = Class.forName(
                "org.apache.tomcat.jdbc.pool.PooledConnection",
                true,
                started.getReturnType().getClassLoader());
        Object single = type.getConstructor(properties.getReturnType(), started.getReturnType())
                .newInstance(properties.invoke(pool), started.invoke(pool));
        type.getMethod("connect").invoke(single);
        return (Connection) type.getMethod("getConnection").invoke(single);
    }

    public static Connection dbcp(DataSource pool) throws ReflectiveOperationException {
        // Call the pool's non-public factory method, because the driver's properties have no public getter.
        Method factory = Class.forName(DBCP, false, pool.getClass().getClassLoader())
                .getDeclaredMethod("createConnectionFactory");
        factory.setAccessible(true);
        return (Connection)
                factory.getReturnType().getMethod("createConnection").invoke(factory.invoke(pool));
    }
}
