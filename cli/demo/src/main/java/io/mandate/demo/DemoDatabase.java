package io.mandate.demo;

import io.mandate.text.TextFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Map;
import java.util.Properties;
import java.util.logging.Logger;
import javax.sql.DataSource;

/** Connections to the database at a store's address, with the login that the store takes from the environment. */
final class DemoDatabase implements DataSource {
    private static final int PASSWORD_BYTES_MAX = 65_536;

    private final String address;

    DemoDatabase(String address) {
        this.address = address;
    }

    @Override
    public Connection getConnection() throws SQLException {
        Map<String, String> environment = System.getenv();
        Properties login = new Properties();
        Map.of("user", "MANDATE_JDBC_USER", "password", "MANDATE_JDBC_PASSWORD").forEach((property, variable) -> {
            if (environment.containsKey(variable)) {
                login.setProperty(property, environment.get(variable));
            }
        });
        String file = environment.getOrDefault("MANDATE_JDBC_PASSWORD_FILE", "");
        if (!file.isEmpty()) {
            login.setProperty("password", TextFile.firstLine(Path.of(file), PASSWORD_BYTES_MAX));
        }
        return DriverManager.getConnection(address, login);
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return DriverManager.getConnection(address, user, password);
    }

    @Override
    public PrintWriter getLogWriter() throws SQLException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public void setLogWriter(PrintWriter out) throws SQLException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public int getLoginTimeout() {
        return 0;
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return false;
    }
}
