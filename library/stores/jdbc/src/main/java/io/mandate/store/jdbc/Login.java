package io.mandate.store.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;

/** Opens a new physical database connection, outside any pool. Thread-safe. */
interface Login {
    /**
     * The minimum timeout of a login. A login may take much longer than a request, because it has several round trips
     * and may have to wake a server.
     */
    Duration TIMEOUT_MIN = Duration.ofSeconds(10);

    Connection open() throws SQLException;

    /**
     * Returns a login for a JDBC URL. It adds the driver's timeouts, unless the URL or the properties set them.
     *
     * @param timeout the timeout of one request
     */
    static Login at(String url, Properties given, Duration timeout) {
        Properties properties = new Properties();
        timeouts(url, TIMEOUT_MIN.plus(timeout)).forEach((name, value) -> {
            if (!url.toLowerCase(Locale.ROOT).contains(name.toLowerCase(Locale.ROOT) + "=")) {
                properties.setProperty(name, value.toString());
            }
        });
        given.stringPropertyNames().forEach(name -> properties.setProperty(name, given.getProperty(name)));
        return () -> DriverManager.getConnection(url, properties);
    }

    /**
     * Returns the driver properties that set the connect and socket timeouts. PostgreSQL's {@code loginTimeout} is not
     * used, because it would leave a waiting thread behind.
     */
    private static Map<String, Long> timeouts(String url, Duration limit) {
        long seconds = limit.toSeconds();
        long millis = limit.toMillis();
        return switch (url.replaceFirst("(?s)^[^:]*:([^:]*).*", "$1")) {
            case "postgresql" -> Map.of("connectTimeout", seconds, "socketTimeout", seconds);
            case "mysql", "mariadb" -> Map.of("connectTimeout", millis, "socketTimeout", millis);
            case "sqlserver" -> Map.of("loginTimeout", seconds, "socketTimeout", millis);
            case "oracle" -> Map.of("oracle.net.CONNECT_TIMEOUT", millis, "oracle.jdbc.ReadTimeout", millis);
            default -> Map.of();
        };
    }
}
