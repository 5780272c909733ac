package io.mandate.cli.connect;

import static io.mandate.cli.connect.EtcdctlVariables.FILES_FOR_TLS;

import io.mandate.cli.arguments.Switches;
import io.mandate.cli.environment.Variables;
import io.mandate.cli.exit.SettingException;
import io.mandate.election.store.StoreException;
import io.mandate.store.etcd.EtcdOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The option that names the endpoints of the store, the same for all commands. */
public final class EndpointOptions {
    private static final String VARIABLE = "MANDATE_ENDPOINTS";

    /**
     * The variable with the address of a store of any kind. {@code mandate run} sets it for its child process, which
     * therefore uses the same store.
     */
    private static final String STORE_VARIABLE = "MANDATE_STORE";

    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+-]*):.*", Pattern.DOTALL);
    private static final Pattern HOST_AND_PORT = Pattern.compile("[^:]+:[0-9]+\\s*([,/?].*)?", Pattern.DOTALL);

    /**
     * The URL schemes of Mandate and etcd. They include etcdctl's schemes for Unix sockets, so that such an address is
     * refused as a socket, and not as an unknown kind of store.
     */
    private static final Set<String> SCHEMES_OF_ENDPOINTS = Set.of("http", "https", "etcd", "etcds", "unix", "unixs");

    private static final String UNVERIFIED = "insecure-skip-tls-verify";
    private static final String LOCAL = "127.0.0.1:2379";

    @Option(
            names = {"--endpoints", "--store"},
            paramLabel = "HOST:PORT[,HOST:PORT]",
            description = "Members of the store, tried in turn: host:port or a URL (default: $$MANDATE_STORE, else"
                    + " $$MANDATE_ENDPOINTS, else $$ETCDCTL_ENDPOINTS, else the local node at 127.0.0.1:2379).")
    private @Nullable List<String> given;

    @Option(
            names = "--discovery-srv",
            paramLabel = "DOMAIN",
            description = "Find the members by this domain's SRV records.")
    private @Nullable String domain;

    @Option(
            names = "--discovery-srv-name",
            paramLabel = "NAME",
            description = "The end of those records' names, if the domain has several stores.")
    private @Nullable String serviceName;

    @Mixin
    private final SecurityOptions security = new SecurityOptions();

    private boolean hasToldUnread;
    private boolean hasToldUnused;

    /**
     * The connection options of this process, and the equivalent address to pass to another process.
     *
     * @param address the members, the parameters that their address had, and the settings for TLS; never a password
     */
    public record Access(EtcdOptions options, String address) {}

    /** An address, and the name of the option or variable that it came from. */
    private record Named(String source, String address) {}

    /**
     * Returns the connection options for the store that the command line names, or else the environment, or else for
     * the local node. May ask for a password.
     */
    public EtcdOptions options() {
        return access().options();
    }

    /** As {@link #options}, with the address for a command that this process starts. */
    public Access access() {
        Map<String, String> environment = checked(System.getenv());
        if (!hasToldUnread) {
            hasToldUnread = true;
            EtcdctlVariables.unread(environment).ifPresent(line -> System.err.println("mandate: " + line));
        }
        return access(environment);
    }

    /**
     * Returns the environment without the trailing carriage returns that a file from Windows leaves in the values.
     *
     * @throws SettingException if a variable for Mandate or etcdctl has a malformed name
     */
    static Map<String, String> checked(Map<String, String> environment) {
        List<String> faults = Variables.misnamed(environment, "MANDATE_", EtcdctlVariables.PREFIX);
        if (!faults.isEmpty()) {
            throw new SettingException(String.join("\n", faults));
        }
        Map<String, String> values = new HashMap<>(environment);
        values.replaceAll((name, value) -> Variables.withoutReturn(value));
        return values;
    }

    /** Whether the command line has a user or a password, which {@link Access#address} cannot hold. */
    public boolean isLoginGiven() {
        return security.isLoginGiven();
    }

    /**
     * Returns the environment variables that give another {@code mandate} process the same login as this one. Call it
     * after {@link #access}.
     */
    public Map<String, String> login() {
        return security.login();
    }

    Access access(Map<String, String> variables) {
        Named named = named(variables);
        EtcdOptions ofAddress = parse(named.source(), List.of(named.address()));
        Map<String, String> parameters = AddressParameters.of(named.address());
        Map<String, String> own = new HashMap<>(parameters);
        own.putAll(security.values(variables));
        boolean plain = isPlain(named.address())
                && !security.requiresTls(variables)
                && !parameters.containsKey(UNVERIFIED)
                && FILES_FOR_TLS.stream().noneMatch(parameters::containsKey);
        Map<String, String> environment =
                EtcdctlVariables.below(own, plain, forStore(ofAddress.endpoints(), own, variables));

        boolean encrypted = security.requiresTls(environment);
        EtcdOptions options = EtcdOptions.of(ofAddress.endpoints().stream()
                        .map(url -> encrypted ? url.replace("http://", "https://") : url)
                        .toList())
                .withSecurity(security.addTo(ofAddress.security(), environment));
        Map<String, String> values = security.values(environment);
        FILES_FOR_TLS.stream().filter(values::containsKey).forEach(file -> parameters.put(file, values.get(file)));
        if (security.skipsVerification(environment)) {
            parameters.remove("cacert");
            parameters.put(UNVERIFIED, "true");
        } else if (values.containsKey("cacert")) {
            parameters.remove(UNVERIFIED);
        }
        return new Access(options, String.join(",", options.endpoints()) + AddressParameters.query(parameters));
    }

    /**
     * Returns the environment without etcdctl's credentials if etcdctl is set up for a store other than the one at
     * these URLs.
     */
    private Map<String, String> forStore(List<String> urls, Map<String, String> own, Map<String, String> variables) {
        boolean mayBeItsMember = urls.stream().allMatch(url -> url.startsWith("https://"))
                && !own.containsKey(UNVERIFIED)
                && FILES_FOR_TLS.stream().noneMatch(own::containsKey);
        List<String> unused = EtcdctlVariables.ofItsOwnStore(mayBeItsMember, variables);
        if (unused.isEmpty() || isStoreOfEtcdctl(urls, variables)) {
            return variables;
        }
        if (!hasToldUnused) {
            hasToldUnused = true;
            System.err.println("mandate: etcdctl is set up for another store, so these variables have no effect here: "
                    + String.join(", ", unused) + "; if they should, set them as MANDATE_*");
        }
        Map<String, String> left = new HashMap<>(variables);
        unused.forEach(left::remove);
        return left;
    }

    /** Whether etcdctl's variables name the store at these URLs, or name no store at all. */
    private static boolean isStoreOfEtcdctl(List<String> urls, Map<String, String> variables) {
        String members = EtcdctlVariables.value("endpoints", variables);
        String itsDomain = EtcdctlVariables.value("discovery-srv", variables);
        if (EtcdctlVariables.shareAMember(urls, List.of(members.split("\\?", 2)[0].split(",", -1)))) {
            return true;
        } else if (itsDomain.isBlank()) {
            return members.isBlank();
        }
        try {
            String name = EtcdctlVariables.value("discovery-srv-name", variables);
            return EtcdctlVariables.shareAMember(urls, SrvDiscovery.urls(itsDomain, name, SrvDiscovery::lookUp));
        } catch (SettingException | StoreException notFound) {
            return false;
        }
    }

    /** Whether each member is named with a scheme that has no TLS. */
    private static boolean isPlain(String address) {
        return Stream.of(address.split("\\?", 2)[0].split(","))
                .map(member -> member.strip().toLowerCase(Locale.ROOT))
                .allMatch(member -> member.isEmpty() || member.startsWith("http://") || member.startsWith("etcd://"));
    }

    /** Whether neither the command line nor the environment names endpoints. */
    public boolean areDefault() {
        Map<String, String> environment = checked(System.getenv());
        return given == null
                && variable(environment).isBlank()
                && domain(environment).isEmpty()
                && EtcdctlVariables.value("endpoints", environment).isBlank();
    }

    /**
     * Returns the address if the store is neither Mandate nor etcd, such as {@code jdbc:...}: see
     * {@link io.mandate.election.store.Stores}. Empty if the store is Mandate or etcd, or if no store is named.
     */
    public Optional<String> otherStore() {
        return otherStore(checked(System.getenv()));
    }

    Optional<String> otherStore(Map<String, String> environment) {
        String text = given == null ? variable(environment) : String.join(",", given);
        Matcher scheme = SCHEME.matcher(text);
        boolean isOther = scheme.matches()
                && !SCHEMES_OF_ENDPOINTS.contains(scheme.group(1).toLowerCase(Locale.ROOT))
                && (text.contains("://") || isKnown(text));
        if (isOther && security.areGiven()) {
            throw new SettingException("--cacert, --user and the like are for Mandate and etcd:"
                    + " other stores take such settings in their address");
        }
        return isOther ? Optional.of(text) : Optional.empty();
    }

    /**
     * Whether an address begins with the scheme of a known store. If that store's adapter is not installed,
     * {@code host:port} does not count, because a Mandate host may have a name such as {@code zookeeper}.
     */
    private static boolean isKnown(String address) {
        return StoreAddress.hasAdapter(address)
                || (Driver.of(address).isPresent()
                        && !HOST_AND_PORT.matcher(address).matches());
    }

    private Named named(Map<String, String> environment) {
        if (given != null && domain != null) {
            throw new SettingException("--endpoints and --discovery-srv both name the members: give one");
        }
        if (given == null && !domain(environment).isEmpty()) {
            return new Named("--discovery-srv", String.join(",", discover(environment)));
        }
        if (otherStore(environment).isPresent()) {
            // The message omits the address, which may contain a password.
            throw new SettingException((given == null ? STORE_VARIABLE : "--endpoints or --store")
                    + " names a store that does not speak the etcd v3 API, which this command needs:"
                    + " give --endpoints with the host:port of Mandate or etcd");
        }
        if (given != null) {
            return new Named("--endpoints", String.join(",", given));
        }
        return Stream.of(STORE_VARIABLE, VARIABLE, EtcdctlVariables.variable("endpoints"))
                .map(name -> new Named(name, environment.getOrDefault(name, "")))
                .filter(named -> !named.address().isBlank())
                .findFirst()
                .orElse(new Named(VARIABLE, LOCAL));
    }

    /** Returns the domain for SRV discovery; empty if the members are not to be found by DNS. */
    private String domain(Map<String, String> environment) {
        String own = SecurityOptions.value(domain, "discovery-srv", environment);
        return own.isEmpty() && variable(environment).isBlank()
                ? EtcdctlVariables.value("discovery-srv", environment)
                : own;
    }

    private List<String> discover(Map<String, String> environment) {
        String own = SecurityOptions.value(serviceName, "discovery-srv-name", environment);
        String name = own.isEmpty() ? EtcdctlVariables.value("discovery-srv-name", environment) : own;
        String insecure = EtcdctlVariables.variable("insecure-discovery");
        String allowed = environment.getOrDefault(insecure, "");
        boolean mayBePlain = allowed.isEmpty() || Switches.isOn(insecure, allowed);
        List<String> urls = SrvDiscovery.urls(domain(environment), name, SrvDiscovery::lookUp);
        if (!mayBePlain && isPlain(String.join(",", urls))) {
            throw new SettingException(insecure + " is false, but DNS names only members without TLS: " + urls
                    + "; add _etcd-client-ssl records, or unset the variable");
        }
        return urls;
    }

    private static String variable(Map<String, String> environment) {
        String store = environment.getOrDefault(STORE_VARIABLE, "");
        return store.isBlank() ? environment.getOrDefault(VARIABLE, "") : store;
    }

    /** Parses an address. {@code source} is the option or variable that it came from, for messages. */
    public static EtcdOptions parse(String source, List<String> texts) {
        try {
            return EtcdOptions.ofAddress(String.join(",", texts));
        } catch (IllegalArgumentException refused) {
            throw new SettingException(source + ": " + refused.getMessage());
        }
    }
}
