package io.mandate.election.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeSet;

/** Opens stores by their address, with the {@link StoreProvider} of an adapter on the class path or module path. */
public final class Stores {
    /** Of one request to a store that is opened without a timeout: 1 s, or a third of the TTL if that is longer. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    private Stores() {}

    /**
     * Opens a store with the providers that the present thread's class loader finds.
     *
     * @param address such as {@code etcd://localhost:2379}. Unless a provider claims them, {@code http} and
     *     {@code https} mean etcd's API too, as in the variable {@code MANDATE_STORE} of {@code mandate run}
     * @throws IllegalArgumentException if no provider knows such addresses, or if the address is wrong
     */
    public static LeaseStore open(String address) {
        LeaseStore store = open(address, TIMEOUT_DEFAULT, Thread.currentThread().getContextClassLoader());
        RequestTimeout.followTtl(store);
        return store;
    }

    /**
     * As {@link #open(String)}.
     *
     * @param timeout of one request, whatever the TTL is
     * @param adapters finds the providers
     */
    public static LeaseStore open(String address, Duration timeout, ClassLoader adapters) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException(
                    "a timeout of " + timeout + " is not above 0: choose one below a third of the TTL");
        }
        int colon = address.indexOf(':');
        String scheme = address.substring(0, Math.max(0, colon)).toLowerCase(Locale.ROOT);
        List<StoreProvider> providers = providers(adapters);
        return find(scheme, providers)
                .or(() -> scheme.matches("https?") ? find("etcd", providers) : Optional.empty())
                .orElseThrow(() -> unknown(scheme, providers))
                .open(address, timeout);
    }

    private static Optional<StoreProvider> find(String scheme, List<StoreProvider> providers) {
        return providers.stream()
                .filter(provider -> provider.schemes().contains(scheme))
                .findFirst();
    }

    /** The providers that a class loader finds. */
    public static List<StoreProvider> providers(ClassLoader adapters) {
        List<StoreProvider> providers = new ArrayList<>();
        ServiceLoader.load(StoreProvider.class, adapters).forEach(providers::add);
        return providers;
    }

    private static IllegalArgumentException unknown(String scheme, List<StoreProvider> providers) {
        TreeSet<String> examples = new TreeSet<>();
        providers.forEach(provider -> examples.add(provider.example()));
        String what = scheme.isEmpty()
                ? "the address of a store begins with no scheme"
                : "no store has the scheme '" + scheme + "'";
        return new IllegalArgumentException(what
                + (examples.isEmpty()
                        ? ": add an adapter, such as mandate-store-etcd"
                        : ": use one of " + String.join(", ", examples) + ", or add the adapter of another store"));
    }
}
