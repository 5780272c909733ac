package io.mandate.store.jdbc;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import io.mandate.election.store.records.EmulatedLeases;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens a {@link JdbcStore} from a JDBC URL. The driver must be on the class path.
 *
 * <p>The user and the password may be in the URL, in the driver's syntax, or in the environment variables
 * {@value #USER} and {@value #PASSWORD}. Alternatively, {@value #PASSWORD_FILE} names a file with the password. That
 * file is read for each new connection, so the password can be rotated.
 *
 * @apiNote For integrations.
 */
public final class JdbcStoreProvider implements StoreProvider {
    static final String USER = "MANDATE_JDBC_USER";
    static final String PASSWORD = "MANDATE_JDBC_PASSWORD";
    static final String PASSWORD_FILE = "MANDATE_JDBC_PASSWORD_FILE";

    @Override
    public List<String> schemes() {
        return List.of("jdbc");
    }

    @Override
    public String example() {
        return "jdbc:postgresql://host/database?user=name";
    }

    /**
     * Opens a store that makes its own connections, and closes them when it is closed. The store connects at its first
     * request, not in this method.
     */
    @Override
    public LeaseStore open(String address, Duration timeout) {
        return open(address, new Properties(), JdbcOptions.DEFAULT.timeout(timeout), System.getenv(), null);
    }

    LeaseStore open(
            String address,
            Properties properties,
            JdbcOptions options,
            Map<String, String> environment,
            @Nullable TableOfPool ofPool) {
        try {
            DriverManager.getDriver(address);
        } catch (SQLException none) {
            throw new IllegalArgumentException("no driver accepts the address "
                    + address.replaceFirst("(?s)^(\\w*:[\\w+-]*).*", "$1") + ":…: write it as in " + example()
                    + ", and add the driver of the database to the class path (for the command: drivers/)");
        }
        Properties login = login(environment);
        properties.stringPropertyNames().forEach(name -> login.setProperty(name, properties.getProperty(name)));
        Login opens =
                environment.getOrDefault(PASSWORD_FILE, "").isEmpty() || properties.getProperty("password") != null
                        ? withFixedOrPoolsLogin(address, login, options.timeout(), ofPool)
                        : passwordFile(environment).login(address, login, options.timeout());
        return new EmulatedLeases(new JdbcRecords(
                new DriverConnections(opens),
                new DriverConnections(opens),
                address.startsWith("jdbc:postgresql:")
                        ? JdbcRecords.Hears.BETWEEN_DIRECT_REQUESTS
                        : JdbcRecords.Hears.NOWHERE,
                options,
                ofPool));
    }

    /**
     * Returns the login for the URL. If its user and password are the same as the pool's, each new connection uses the
     * pool's current ones, so that they can be rotated.
     */
    private static Login withFixedOrPoolsLogin(
            String address, Properties login, Duration timeout, @Nullable TableOfPool ofPool) {
        if (ofPool == null || !login.containsKey("user")) {
            return Login.at(address, login, timeout);
        }
        Map<String, String> atFirst = PoolLogins.credentials(ofPool.pool());
        if (!Stream.of("user", "password")
                .allMatch(name -> Objects.equals(login.getProperty(name), atFirst.get(name)))) {
            return Login.at(address, login, timeout);
        }
        return () -> {
            Properties present = new Properties(login);
            PoolLogins.credentials(ofPool.pool()).forEach(present::setProperty);
            return Login.at(address, present, timeout).open();
        };
    }

    private static PasswordFile passwordFile(Map<String, String> environment) {
        if (!environment.getOrDefault(PASSWORD, "").isEmpty()) {
            throw new IllegalArgumentException(PASSWORD + " and " + PASSWORD_FILE + " are both set: unset one of them");
        }
        return new PasswordFile(Path.of(environment.getOrDefault(PASSWORD_FILE, "")));
    }

    static Properties login(Map<String, String> environment) {
        Properties login = new Properties();
        if (environment.containsKey(USER)) {
            login.setProperty("user", environment.get(USER));
        }
        if (environment.containsKey(PASSWORD)) {
            login.setProperty("password", environment.get(PASSWORD));
        }
        return login;
    }
}
