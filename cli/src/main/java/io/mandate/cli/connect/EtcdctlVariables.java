package io.mandate.cli.connect;

import io.mandate.cli.arguments.Switches;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads etcdctl's environment variables for certificates and users. Such a variable applies only if no flag, Mandate
 * variable or address parameter covers the same setting.
 */
final class EtcdctlVariables {
    static final String PREFIX = "ETCDCTL_";

    static final List<String> FILES_FOR_TLS = List.of("cacert", "cert", "key");

    private static final String SKIP_VERIFICATION = "insecure-skip-tls-verify";
    private static final String PLAIN = "insecure-transport";
    private static final List<String> OF_TLS = List.of("cacert", "cert", "key", PLAIN, SKIP_VERIFICATION);
    private static final List<String> OF_ACCESS =
            List.of("cacert", "cert", "key", PLAIN, SKIP_VERIFICATION, "user", "password");

    /** The variables that the commands read, without their prefix. */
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

    /** Variables that are no settings of etcdctl: scripts keep the path of the program in them. */
    private static final Set<String> NO_SETTINGS = Set.of("BIN", "PATH");

    private static final Map<String, String> INSTEAD =
            Map.of("WRITE_OUT", "--output", "COMMAND_TIMEOUT", "--timeout", "DIAL_TIMEOUT", "--timeout");

    private EtcdctlVariables() {}

    /**
     * Returns a warning that lists the variables of etcdctl that are set and that no command reads; empty if there are
     * none.
     */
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
     * Returns the variables for certificates and users that must be ignored if etcdctl is set up for another store.
     *
     * @param mayBeItsMember whether the address asks for TLS and has no TLS settings. The variables for certificate
     *     files then still apply, and are not returned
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
     * Returns the environment with each applicable variable of etcdctl copied to the equivalent variable of Mandate.
     *
     * @param own the settings from flags, Mandate's variables and the address, by option name; they take precedence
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
