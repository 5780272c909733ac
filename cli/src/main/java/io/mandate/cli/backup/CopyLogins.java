package io.mandate.cli.backup;

import io.mandate.cli.environment.Variables;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Terminal;
import io.mandate.store.etcd.EtcdOptions;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The users as which a copy logs in. They take precedence over those in the addresses. */
final class CopyLogins {
    private static final String PASSWORD_VARIABLE = "MANDATE_PASSWORD";

    @Option(
            names = "--user",
            paramLabel = "NAME[:PASSWORD]",
            description = "Log in to both stores; a missing password is $$MANDATE_PASSWORD, or is asked for.")
    private @Nullable String both;

    @Option(names = "--from-user", paramLabel = "NAME[:PASSWORD]", description = "As --user, for the source.")
    private @Nullable String from;

    @Option(names = "--to-user", paramLabel = "NAME[:PASSWORD]", description = "As --user, for the destination.")
    private @Nullable String to;

    /** The passwords by the option that named their user, so that one password for both stores is asked for once. */
    private final Map<String, String> passwords = new HashMap<>();

    /**
     * Adds the login for one store to that store's options. May ask for a password.
     *
     * @param side {@code --from} or {@code --to}
     */
    EtcdOptions addTo(EtcdOptions store, String side) {
        String own = side.equals("--from") ? from : to;
        String user = own == null ? both : own;
        if (user == null) {
            return store;
        }
        String option = own == null ? "--user" : side + "-user";
        String[] parts = user.split(":", 2);
        if (parts[0].isEmpty()) {
            throw new SettingException(option + " has no name: write NAME or NAME:PASSWORD");
        }
        String password =
                parts.length == 2 ? parts[1] : passwords.computeIfAbsent(option, first -> password(first, user));
        return store.withSecurity(store.security().withCredentials(parts[0], password));
    }

    private static String password(String option, String name) {
        String set = Variables.withoutReturn(System.getenv().getOrDefault(PASSWORD_VARIABLE, ""));
        return set.isEmpty()
                ? Terminal.askPassword("Password of " + option + " " + name)
                        .orElseThrow(() -> new SettingException(option + " " + name
                                + " has no password, and no terminal to ask at: set " + PASSWORD_VARIABLE))
                : set;
    }
}
