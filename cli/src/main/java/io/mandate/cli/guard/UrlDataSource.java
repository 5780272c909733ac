package io.mandate.cli.guard;

import io.mandate.cli.exit.SettingException;
import io.mandate.text.TextFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A data source that opens a new connection for each use. It takes the login from the same {@code MANDATE_JDBC_*}
 * variables as a JDBC store does.
 */
final class UrlDataSource implements DataSource {
    private static final String PASSWORD = "MANDATE_JDBC_PASSWORD";
    private static final String PASSWORD_FILE = "MANDATE_JDBC_PASSWORD_FILE";
    private static final int PASSWORD_FILE_BYTES_MAX = 64 << 10;
    private static final int LOGIN_SECONDS_MAX = 30;

    private final String url;
    private final Properties login;

    private UrlDataSource(String url, Properties login) {
        this.url = url;
        this.login = login;
    }

    /** @throws SettingException if no driver accepts the URL, or the password cannot be read */
    static DataSource of(String url, Map<String, String> environment) {
        try {
            DriverManager.getDriver(url);
        } catch (SQLException none) {
            throw new SettingException(
                    "--database: no driver accepts the address; write it as jdbc:postgresql://host:5432/name");
        }
        Properties login = new Properties();
        login.setProperty("loginTimeout", Integer.toString(LOGIN_SECONDS_MAX));
        Optional.ofNullable(environment.get("MANDATE_JDBC_USER")).ifPresent(user -> login.setProperty("user", user));
        String password = password(environment);
        if (!password.isEmpty()) {
            login.setProperty("password", password);
        }
        return new UrlDataSource(url, login);
    }

    private static String password(Map<String, String> environment) {
        String password = environment.getOrDefault(PASSWORD, "");
        String file = environment.getOrDefault(PASSWORD_FILE, "");
        if (file.isEmpty()) {
            return password;
        }
        if (!password.isEmpty()) {
            throw new SettingException(PASSWORD + " and " + PASSWORD_FILE + " are both set: unset one of them");
        }
        try {
            return TextFile.firstLine(Path.of(file), PASSWORD_FILE_BYTES_MAX);
        } catch (IllegalArgumentException unreadable) {
            throw new SettingException(PASSWORD_FILE + ": " + unreadable.getMessage());
        }
    }

    @Override
    public Connection getConnection() throws SQLException {
        return DriverManager.getConnection(url, login);
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return DriverManager.getConnection(url, user, password);
    }

    @Override
    public int getLoginTimeout() {
        return LOGIN_SECONDS_MAX;
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        throw new SQLFeatureNotSupportedException("set the login timeout in the URL");
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter writer) throws SQLException {
        throw new SQLFeatureNotSupportedException("this data source has no log");
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException("this data source has no log");
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        throw new SQLException("this data source wraps no other one");
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return false;
    }
}
