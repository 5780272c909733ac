package io.mandate.cli.connect;

import io.mandate.cli.arguments.Switches;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** etcdctl's variables for certificates and users. They count where nothing of Mandate's own decides the matter. */
final class EtcdctlVariables {
    static final String PREFIX = "ETCDCTL_";

    static final List<String> FILES_FOR_TLS = List.of("cacert", "cert", "key");

    private static final String SKIP_VERIFICATION = "insecure-skip-tls-verify";
    private static final String PLAIN = "insecure-transport";
    private static final List<String> OF_TLS = List.of("cacert", "cert", "key", PLAIN, SKIP_VERIFICATION);
    private static final List<String> OF_ACCESS =
            List.of("cacert", "cert", "key", PLAIN, SKIP_VERIFICATION, "user", "password");

    /** The names after the prefix that the commands read. */
    private static final Set<String> SERVED = Set.of(
            "ENDPOINTS",
            "DISCOVERY_SRV",
            "DISCOVERY_SRV_NAME",
            "INSECURE_DISCOVERY",
            "CACERT",
            "CERT",
            "KEY",
            "INSECURE_TRANSPORT",
            "INSECURE_SKIP_TLS_VERIFY",
            "USER",
            "PASSWORD");

    /** Scripts keep the place of the program in these. */
    private static final Set<String> NO_SETTINGS = Set.of("BIN", "PATH");

    private static final Map<String, String> INSTEAD =
            Map.of("WRITE_OUT", "--output", "COMMAND_TIMEOUT", "--timeout", "DIAL_TIMEOUT", "--timeout");

    private EtcdctlVariables() {}

    /** One line about all variables of etcdctl that no command reads; empty if there are none. */
    static Optional<String> unread(Map<String, String> environment) {
        List<String> unread = environment.entrySet().stream()
                .filter(variable -> variable.getKey().startsWith(PREFIX)
                        && !variable.getValue().isEmpty())
                .filter(variable -> !variable.equals(Map.entry(PREFIX + "API", "3")))
                .map(variable -> variable.getKey().substring(PREFIX.length()))
                .filter(name -> !SERVED.contains(name) && !NO_SETTINGS.contains(name))
                .sorted()
                .map(name -> PREFIX + name + (INSTEAD.containsKey(name) ? " (use " + INSTEAD.get(name) + ")" : ""))
                .toList();
        return unread.isEmpty()
                ? Optional.empty()
                : Optional.of("these variables of etcdctl have no effect here: " + String.join(", ", unread));
    }

    static String variable(String option) {
        return PREFIX + option.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    static String value(String option, Map<String, String> environment) {
        return environment.getOrDefault(variable(option), "");
    }

    /**
     * Returns the variables for certificates and users that do not count if etcdctl is set up for another store.
     *
     * @param mayBeItsMember whether the address asks for TLS and has no settings for that. It then gets the files
     */
    static List<String> ofItsOwnStore(boolean mayBeItsMember, Map<String, String> environment) {
        return OF_ACCESS.stream()
                .filter(option -> !(mayBeItsMember && FILES_FOR_TLS.contains(option)))
                .filter(option -> !value(option, environment).isEmpty())
                .map(EtcdctlVariables::variable)
                .toList();
    }

    /** Whether two lists of URLs have a host and port in common. */
    static boolean shareAMember(List<String> some, List<String> others) {
        Set<String> members = some.stream().map(EtcdctlVariables::member).collect(Collectors.toSet());
        return others.stream().map(EtcdctlVariables::member).anyMatch(members::contains);
    }

    private static String member(String url) {
        return url.strip()
                .toLowerCase(Locale.ROOT)
                .replaceAll("^\\w+://|/$", "")
                .replaceFirst("^(localhost|\\[::1]):", "127.0.0.1:");
    }

    /**
     * The environment, with the values that count under Mandate's names.
     *
     * @param own what flags, Mandate's variables and the address set, by the names of the options
     * @param plain whether the address asks for no TLS; as in etcdctl, the variables for TLS then mean nothing
     */
    static Map<String, String> below(Map<String, String> own, boolean plain, Map<String, String> environment) {
        Map<String, String> merged = new HashMap<>(environment);
        for (String option : OF_ACCESS) {
            String value = value(option, environment);
            if (value.isEmpty() || (plain && OF_TLS.contains(option)) || isDecided(option, own, environment)) {
                continue;
            }
            if (Set.of(PLAIN, SKIP_VERIFICATION).contains(option)) {
                Switches.isOn(variable(option), value);
            }
            merged.put(SecurityOptions.variable(option), value);
        }
        return merged;
    }

    private static boolean isDecided(String option, Map<String, String> own, Map<String, String> environment) {
        if (own.containsKey(option)) {
            return true;
        }
        return switch (option) {
            case SKIP_VERIFICATION -> own.containsKey("cacert");
            case "password" -> {
                // The password of one user is not tried for another.
                String user = own.getOrDefault("user", "");
                String theirs = value("user", environment);
                yield user.contains(":") || !(user.isEmpty() || theirs.isEmpty() || user.equals(theirs));
            }
            default -> false;
        };
    }
}
