package io.mandate.spring.boot.autoconfigure;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

/**
 * Lets a store with a JDBC URL of its own reuse the user and password from {@code spring.datasource.*}. They are reused
 * only if both URLs name the same server, so that the password is never sent to another server.
 */
final class StoreCredentials {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCredentials.class);

    /** Matches a URL's driver and hosts. In a URL without two slashes, it matches everything before the parameters. */
    private static final Pattern SERVER = Pattern.compile("[^?;]*?//[^/?;]*|[^?;]*");

    private static final Pattern PARAMETER = Pattern.compile("[?&;]([^?&;=]+)=([^&;]*)");

    /** Parameters by which drivers choose the server, whatever the hosts are. */
    private static final Pattern ROUTING = Pattern.compile(
            ".*(host|port|portnumber|servername|server|instance|instancename|partner|socket|socketfactory"
                    + "|socketfactoryarg|socketpath|pipe|service|tns_admin)");

    private static final Map<String, String> DEFAULT_PORTS =
            Map.of("postgresql", "5432", "mysql", "3306", "mariadb", "3306", "sqlserver", "1433");

    private StoreCredentials() {}

    /** Returns the login to reuse. It is empty if the URL or the environment has credentials for the store. */
    static Properties of(String url, Environment environment) {
        Properties login = new Properties();
        String user = first(environment, "hikari.username", "username");
        String password = first(environment, "hikari.password", "password");
        Map<String, String> parameters = parameters(url);
        String named = parameters.getOrDefault("user", environment.getProperty("MANDATE_JDBC_USER"));
        if ((user == null && password == null)
                || (named != null && !named.equals(user))
                || parameters.containsKey("password")
                || environment.containsProperty("MANDATE_JDBC_PASSWORD")
                || environment.containsProperty("MANDATE_JDBC_PASSWORD_FILE")
                || url.matches("(?is)jdbc:oracle:\\w+:[^@]+@.*|[^@]*//[^/?;]+@.*")) {
            return login;
        }
        String application = first(environment, "hikari.jdbc-url", "url");
        if (application == null || !server(application).equals(server(url))) {
            LOG.info("store-credentials-not-shared cause=\"mandate.store.url does not name the server of"
                    + " spring.datasource.url\" remedy=\"if the store needs a login, set MANDATE_JDBC_USER and"
                    + " MANDATE_JDBC_PASSWORD\"");
            return login;
        }
        if (user != null && named == null) {
            login.setProperty("user", user);
        }
        if (password != null) {
            login.setProperty("password", password);
        }
        return login;
    }

    private static @Nullable String first(Environment environment, String preferred, String otherwise) {
        String value = environment.getProperty("spring.datasource." + preferred);
        return value == null ? environment.getProperty("spring.datasource." + otherwise) : value;
    }

    private static List<Object> server(String url) {
        Matcher server = SERVER.matcher(url);
        String hosts = server.lookingAt() ? server.group() : url;
        String port = DEFAULT_PORTS.get(url.replaceFirst("(?s)^[^:]*:([^:]*).*", "$1"));
        Map<String, String> routing = parameters(url);
        routing.keySet().removeIf(name -> !ROUTING.matcher(name).matches());
        return List.of(port == null ? hosts : hosts.replaceAll(":" + port + "(?=,|$)", ""), routing);
    }

    private static Map<String, String> parameters(String url) {
        Map<String, String> parameters = new TreeMap<>();
        PARAMETER
                .matcher(url)
                .results()
                .forEach(found -> parameters.put(found.group(1).toLowerCase(Locale.ROOT), found.group(2)));
        return parameters;
    }
}
