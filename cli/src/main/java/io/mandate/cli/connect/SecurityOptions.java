package io.mandate.cli.connect;

import io.mandate.cli.arguments.Switches;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Terminal;
import io.mandate.store.etcd.EtcdSecurity;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * etcdctl's options for certificates and users. Each has an environment variable, such as {@code MANDATE_CACERT} for
 * {@code --cacert}.
 */
public final class SecurityOptions {
    /** The variables of these options. */
    public static final Set<String> VARIABLES = Stream.of(
                    "cacert",
                    "cert",
                    "key",
                    "user",
                    "password",
                    "insecure-transport",
                    "insecure-skip-tls-verify",
                    "discovery-srv",
                    "discovery-srv-name")
            .map(SecurityOptions::variable)
            .collect(Collectors.toUnmodifiableSet());

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "Use TLS, and trust only these CAs ($$MANDATE_CACERT).")
    private @Nullable String authorities;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "Use TLS, and present this certificate ($$MANDATE_CERT).")
    private @Nullable String certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "Its private key ($$MANDATE_KEY).")
    private @Nullable String key;

    @Option(
            names = "--user",
            paramLabel = "NAME[:PASSWORD]",
            description = "Log in as this user; a missing password is asked for ($$MANDATE_USER).")
    private @Nullable String user;

    @Option(
            names = "--password",
            paramLabel = "PASSWORD",
            description = "Others see it among the processes, so prefer $$MANDATE_PASSWORD.")
    private @Nullable String password;

    @Option(names = "--insecure-transport", description = "With =false, use TLS also for endpoints without https.")
    private @Nullable Boolean plain;

    @Option(names = "--insecure-skip-tls-verify", description = "Use TLS, and accept every certificate of the store.")
    private @Nullable Boolean unverified;

    private Map<String, String> login = Map.of();

    static String variable(String option) {
        return "MANDATE_" + option.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** The value from the command line, else from the environment; empty if there is neither. */
    static String value(@Nullable Object given, String option, Map<String, String> environment) {
        return given == null ? environment.getOrDefault(variable(option), "") : given.toString();
    }

    private static boolean flag(
            @Nullable Boolean given, String option, Map<String, String> environment, boolean otherwise) {
        String value = value(given, option, environment);
        return value.isEmpty() ? otherwise : Switches.isOn(variable(option), value);
    }

    boolean isLoginGiven() {
        return user != null || password != null;
    }

    boolean skipsVerification(Map<String, String> environment) {
        return flag(unverified, "insecure-skip-tls-verify", environment, false);
    }

    /** Whether the command line has one of these options. */
    boolean areGiven() {
        return Stream.of(authorities, certificate, key, user, password, plain, unverified)
                .anyMatch(Objects::nonNull);
    }

    /** What the command line and the environment set, by the names of the options. */
    Map<String, String> values(Map<String, String> environment) {
        Map<String, String> values = new HashMap<>(Map.of(
                "cacert", value(authorities, "cacert", environment),
                "cert", value(certificate, "cert", environment),
                "key", value(key, "key", environment),
                "user", value(user, "user", environment),
                "password", value(password, "password", environment),
                "insecure-transport", value(plain, "insecure-transport", environment),
                "insecure-skip-tls-verify", value(unverified, "insecure-skip-tls-verify", environment)));
        values.values().removeIf(String::isEmpty);
        return values;
    }

    boolean requiresTls(Map<String, String> environment) {
        return !flag(plain, "insecure-transport", environment, true)
                || skipsVerification(environment)
                || !value(authorities, "cacert", environment).isEmpty()
                || !value(certificate, "cert", environment).isEmpty();
    }

    /** Returns the security settings of an address with these options applied on top. May ask for a password. */
    EtcdSecurity addTo(EtcdSecurity ofAddress, Map<String, String> environment) {
        EtcdSecurity security = ofAddress;
        String trusted = value(authorities, "cacert", environment);
        if (skipsVerification(environment)) {
            security = security.withoutVerification();
        } else if (!trusted.isEmpty()) {
            security = security.withAuthorities(Path.of(trusted));
        }
        String chain = value(certificate, "cert", environment);
        String privateKey = value(key, "key", environment);
        if (chain.isEmpty() != privateKey.isEmpty()) {
            throw new SettingException("--cert and --key go together: give both");
        }
        return withUser(
                chain.isEmpty() ? security : security.withCertificate(Path.of(chain), Path.of(privateKey)),
                environment);
    }

    private EtcdSecurity withUser(EtcdSecurity security, Map<String, String> environment) {
        String name = value(user, "user", environment);
        // NAME:PASSWORD on the command line wins over a password in the environment.
        String secret = value(password, "password", user != null && user.contains(":") ? Map.of() : environment);
        if (name.startsWith(":") || (name.isEmpty() && password != null)) {
            throw new SettingException("--user has no name for the password: write --user NAME");
        }
        if (name.isEmpty()) {
            return security;
        }
        if (!secret.isEmpty()) {
            return logIn(security, name, secret);
        }
        String[] parts = name.split(":", 2);
        return logIn(
                security,
                parts[0],
                parts.length == 2
                        ? parts[1]
                        : Terminal.askPassword("Password of " + name)
                                .orElseThrow(() -> new SettingException("--user " + name
                                        + " has no password, and no terminal to ask at: set MANDATE_PASSWORD")));
    }

    private EtcdSecurity logIn(EtcdSecurity security, String name, String secret) {
        login = Map.of(variable("user"), name, variable("password"), secret);
        return security.withCredentials(name, secret);
    }

    /** The user and the password that {@link #addTo} has found or asked for, as variables. */
    Map<String, String> login() {
        return login;
    }
}
