package io.mandate.store.mongodb;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCredential;
import com.mongodb.MongoException;
import com.mongodb.ReadPreference;
import com.mongodb.WriteConcern;
import com.mongodb.spi.dns.DnsClient;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.StoreException;
import io.mandate.text.TextFile;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Parses a MongoDB connection string into store options and client settings, and adds the credentials from environment
 * variables. Its error messages never contain a password.
 */
final class Address {
    static final String EXAMPLE = "mongodb://host1,host2:27017/database?replicaSet=name";
    static final String USER = "MANDATE_MONGODB_USER";
    static final String PASSWORD = "MANDATE_MONGODB_PASSWORD";

    private static final Logger LOG = LoggerFactory.getLogger(Address.class);
    private static final int FILE_BYTES_MAX = 4_096;

    /**
     * The interval of the driver's heartbeats; the next constant is the minimum pause between two heartbeats. Both are
     * lowered, because by default the driver takes 20 s to notice a silent server, and waits half a second before it
     * asks a server again.
     */
    private static final long HEARTBEAT_MILLIS = 2_000;

    private static final long HEARTBEAT_MILLIS_MIN = 100;
    private static final long CONNECT_MILLIS_MIN = 2_000;

    private static final Pattern PARTS =
            Pattern.compile("(?s)(?<scheme>[^:]*://)(?<login>[^/?]*@)?(?<rest>[^@/?]*(?:/[^@]*)?)");
    private static final Pattern SECRET_OPTION =
            Pattern.compile("(?i)([?&;](?:\\w*password|authMechanismProperties)=)[^&]*");

    /**
     * Matches the mechanisms that the driver refuses without a user. For them, the address gets a placeholder login,
     * which is later replaced by the login from the environment.
     */
    private static final Pattern NEEDS_USER =
            Pattern.compile("(?i)[?&;]authMechanism=(SCRAM-SHA-1|SCRAM-SHA-256|PLAIN|GSSAPI)(?=[&;]|$)");

    private static final String STAND_IN = USER + ":" + PASSWORD + "@";
    private static final Pattern MECHANISM_OPTION =
            Pattern.compile("(?i)(?<=[?&;])(?:authMechanism|authMechanismProperties|gssapiServiceName)=[^&;]*");

    private final ConnectionString parsed;
    private final MongoOptions options;
    private final Map<String, String> environment;

    private Address(ConnectionString parsed, MongoOptions options, Map<String, String> environment) {
        this.parsed = parsed;
        this.options = options;
        this.environment = environment;
    }

    /**
     * Parses a connection string. For {@code mongodb+srv}, it immediately looks up further options in the DNS.
     *
     * @param dns the DNS client, or null for the system's
     */
    static Address parse(String address, Duration timeout, Map<String, String> environment, @Nullable DnsClient dns) {
        ConnectionString parsed = connectionString(address, dns);
        String database = parsed.getDatabase();
        if (database == null) {
            throw new IllegalArgumentException("the address of MongoDB names no database: write it as " + EXAMPLE);
        }
        String collection = Objects.requireNonNullElse(parsed.getCollection(), MongoOptions.COLLECTION_DEFAULT);
        Address result = new Address(parsed, new MongoOptions(database, collection, timeout, false), environment);
        result.logIgnoredAndUnsafeOptions();
        return result;
    }

    private static ConnectionString connectionString(String address, @Nullable DnsClient dns) {
        Matcher parts = PARTS.matcher(address);
        if (!parts.matches()) {
            throw malformed("it is not a connection string, or has an @ after the hosts");
        }
        String scheme = parts.group("scheme").toLowerCase(Locale.ROOT);
        String login = Objects.requireNonNullElse(
                parts.group("login"), NEEDS_USER.matcher(address).find() ? STAND_IN : "");
        try {
            return new ConnectionString(scheme + login + parts.group("rest"), dns);
        } catch (IllegalArgumentException | UnsupportedOperationException mayQuoteASecret) {
            String rest = SECRET_OPTION.matcher(parts.group("rest")).replaceAll("$1hidden:hidden");
            throw malformed(faultOf(scheme + (login.isEmpty() ? "" : "user:hidden@") + rest, dns));
        } catch (MongoException noAnswer) {
            throw new StoreException("the DNS records of a mongodb+srv address could not be read: "
                    + noAnswer.getMessage() + "; correct the name, or list the hosts in a mongodb address");
        }
    }

    /**
     * Returns what is wrong with an address. It parses the address again without its secrets, because the driver's
     * message quotes what it refuses.
     */
    private static String faultOf(String withoutSecrets, @Nullable DnsClient dns) {
        try {
            new ConnectionString(withoutSecrets, dns).getHosts();
            return "its login is malformed";
        } catch (IllegalArgumentException | UnsupportedOperationException | MongoException fault) {
            return Causes.describe(fault);
        }
    }

    private static IllegalArgumentException malformed(String why) {
        return new IllegalArgumentException("the address of MongoDB is wrong (" + why + "): write it as " + EXAMPLE
                + "; percent-encode : / ? # @ % in a login, or give it in " + USER + " and " + PASSWORD);
    }

    /** Logs ignored or unsafe options. They are accepted so that the store can share the application's address. */
    private void logIgnoredAndUnsafeOptions() {
        WriteConcern writes = parsed.getWriteConcern();
        ReadPreference reads = parsed.getReadPreference();
        if (writes != null
                && ((writes.getWObject() != null && !"majority".equals(writes.getWObject()))
                        || Boolean.FALSE.equals(writes.getJournal()))) {
            ignored("w, journal", "writes wait for the journals of a majority");
        }
        if (reads != null && !reads.equals(ReadPreference.primary())) {
            ignored("readPreference", "reads are linearizable, on the primary");
        }
        if (Boolean.TRUE.equals(parsed.getSslInvalidHostnameAllowed())) {
            LOG.warn(
                    "store-not-verified store=\"{}\" cause=\"the address allows a certificate of any host\""
                            + " remedy=\"remove tlsInsecure and tlsAllowInvalidHostnames\"",
                    options.store());
        }
    }

    private void ignored(String option, String why) {
        LOG.info("store-option-ignored store=\"{}\" option=\"{}\" cause=\"{}\"", options.store(), option, why);
    }

    MongoOptions options() {
        return options;
    }

    /** Returns the settings for a new client. Each call reads the credential files again. */
    MongoClientSettings settings() {
        long connectMillis = Math.max(CONNECT_MILLIS_MIN, options.timeout().toMillis());
        MongoClientSettings.Builder settings = MongoClientSettings.builder()
                .applicationName("mandate")
                .applyToServerSettings(server -> server.heartbeatFrequency(HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS)
                        .minHeartbeatFrequency(HEARTBEAT_MILLIS_MIN, TimeUnit.MILLISECONDS))
                .applyToSocketSettings(socket -> socket.connectTimeout(connectMillis, TimeUnit.MILLISECONDS))
                .applyConnectionString(parsed)
                // Disable the driver's retries, because the library decides what to retry, and gives renewals priority.
                .retryWrites(false);
        String user = variable(USER);
        String password = variable(PASSWORD);
        MongoCredential given = parsed.getCredential();
        if (given != null && USER.equals(given.getUserName())) {
            settings.credential(withMechanism(given, user, password));
        } else if (given == null && !(user.isEmpty() && password.isEmpty())) {
            if (user.isEmpty() || password.isEmpty()) {
                throw new IllegalArgumentException("only one of " + USER + " and " + PASSWORD
                        + " has a value: set both, or name their files in the same variables with _FILE");
            }
            settings.credential(MongoCredential.createCredential(user, loginDatabase(), password.toCharArray()));
        }
        return settings.build();
    }

    /**
     * Returns the credential for the address's mechanism with the real login. It builds a second address, because only
     * there does the driver read the mechanism's options. That address has a dummy host, so that it needs no DNS.
     */
    private MongoCredential withMechanism(MongoCredential standIn, String user, String password) {
        String mechanism = String.valueOf(standIn.getMechanism());
        if (user.isEmpty() || (password.isEmpty() && !mechanism.equals("GSSAPI"))) {
            throw new IllegalArgumentException("the address of MongoDB has authMechanism=" + mechanism
                    + " and no login: set " + USER + " and " + PASSWORD + ", or name their files in the same variables"
                    + " with _FILE");
        }
        String source = mechanism.startsWith("SCRAM") ? loginDatabase() : standIn.getSource();
        String query = MECHANISM_OPTION
                .matcher(parsed.getConnectionString())
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining("&"));
        String login = encoded(user) + (password.isEmpty() ? "" : ":" + encoded(password));
        return Objects.requireNonNull(
                new ConnectionString("mongodb://" + login + "@host/?authSource=" + encoded(source) + "&" + query)
                        .getCredential());
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * Returns the database in which the user is defined. It parses {@code authSource} itself, because the driver drops
     * that option if the address has no user. Atlas puts the option in a DNS record, with the value {@code admin}.
     */
    private String loginDatabase() {
        Matcher source = Pattern.compile("(?i)[?&;]authSource=([^&;]+)").matcher(parsed.getConnectionString());
        if (source.find()) {
            return URLDecoder.decode(source.group(1), StandardCharsets.UTF_8);
        }
        return parsed.isSrvProtocol() ? "admin" : options.database();
    }

    private String variable(String name) {
        String file = environment.getOrDefault(name + "_FILE", "");
        if (file.isEmpty()) {
            return environment.getOrDefault(name, "");
        }
        try {
            return TextFile.firstLine(Path.of(file), FILE_BYTES_MAX);
        } catch (IllegalArgumentException unreadable) {
            throw new IllegalArgumentException(
                    "the file of " + name + "_FILE cannot be read (" + unreadable.getMessage()
                            + "): name one whose first line is the value",
                    unreadable);
        }
    }
}
