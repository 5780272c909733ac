package io.mandate.cli.support;

import io.mandate.election.store.Stores;
import io.mandate.store.etcd.EtcdOptions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The option that names the endpoints of the store, the same for all commands. */
public final class EndpointOptions {
    private static final String VARIABLE = "MANDATE_ENDPOINTS";

    /** Also names stores of other kinds. The commands of {@code mandate run} get it, and so use the same store. */
    private static final String STORE_VARIABLE = "MANDATE_STORE";

    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9-]*):.*", Pattern.DOTALL);
    private static final Set<String> SCHEMES_OF_ENDPOINTS = Set.of("http", "https", "etcd", "etcds");
    private static final String LOCAL = "127.0.0.1:2379";

    @Option(
            names = {"--endpoints", "--store"},
            paramLabel = "HOST:PORT[,HOST:PORT]",
            description = "Members of the store, tried in turn: host:port or a URL (default: $$MANDATE_STORE, else"
                    + " $$MANDATE_ENDPOINTS, else the local node at 127.0.0.1:2379).")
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

    /** The store of the command line, else that of the environment, else the local node. May ask for a password. */
    public EtcdOptions options() {
        return options(System.getenv());
    }

    EtcdOptions options(Map<String, String> environment) {
        EtcdOptions named = named(environment);
        boolean encrypted = security.requiresTls(environment);
        return EtcdOptions.of(named.endpoints().stream()
                        .map(url -> encrypted ? url.replace("http://", "https://") : url)
                        .toList())
                .withSecurity(security.addTo(named.security(), environment));
    }

    /** Whether neither the command line nor the environment names endpoints. */
    public boolean areDefault() {
        return given == null && domain == null && variable(System.getenv()).isBlank();
    }

    /**
     * The address of a store that is neither Mandate nor etcd, such as {@code jdbc:...}: see
     * {@link io.mandate.election.store.Stores}. Empty if endpoints are named, or nothing is.
     */
    public Optional<String> otherStore() {
        return otherStore(System.getenv());
    }

    Optional<String> otherStore(Map<String, String> environment) {
        String text = given == null ? variable(environment) : String.join(",", given);
        Matcher scheme = SCHEME.matcher(text);
        boolean isOther = scheme.matches()
                && !SCHEMES_OF_ENDPOINTS.contains(scheme.group(1).toLowerCase(Locale.ROOT))
                && (text.contains("://") || isKnown(scheme.group(1).toLowerCase(Locale.ROOT)));
        if (isOther && security.areGiven()) {
            throw new SettingException("--cacert, --user and the like are for Mandate and etcd:"
                    + " other stores take such settings in their address");
        }
        return isOther ? Optional.of(text) : Optional.empty();
    }

    private static boolean isKnown(String scheme) {
        return Stores.providers(EndpointOptions.class.getClassLoader()).stream()
                .anyMatch(provider -> provider.schemes().contains(scheme));
    }

    private EtcdOptions named(Map<String, String> environment) {
        if (given != null && domain != null) {
            throw new SettingException("--endpoints and --discovery-srv both name the members: give one");
        }
        String discovered = SecurityOptions.value(domain, "discovery-srv", environment);
        if (given == null && !discovered.isEmpty()) {
            return parse(
                    "--discovery-srv",
                    SrvDiscovery.urls(
                            discovered,
                            SecurityOptions.value(serviceName, "discovery-srv-name", environment),
                            SrvDiscovery::lookUp));
        }
        if (otherStore(environment).isPresent()) {
            // Without the address, which may contain a password.
            throw new SettingException((given == null ? STORE_VARIABLE : "--store")
                    + " names a store that does not speak the etcd v3 API, which this command needs: give --endpoints");
        }
        if (given != null) {
            return parse("--endpoints", given);
        }
        String variable = variable(environment);
        String name = environment.getOrDefault(STORE_VARIABLE, "").isBlank() ? VARIABLE : STORE_VARIABLE;
        return parse(name, List.of(variable.isBlank() ? LOCAL : variable));
    }

    private static String variable(Map<String, String> environment) {
        String store = environment.getOrDefault(STORE_VARIABLE, "");
        return store.isBlank() ? environment.getOrDefault(VARIABLE, "") : store;
    }

    /** Reads the address that an option or a variable has. */
    public static EtcdOptions parse(String source, List<String> texts) {
        try {
            return EtcdOptions.ofAddress(String.join(",", texts));
        } catch (IllegalArgumentException refused) {
            throw new SettingException(source + ": " + refused.getMessage());
        }
    }
}
