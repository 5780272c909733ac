package io.mandate.election.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeSet;

/**
 * Opens stores by their address, with the {@link StoreProvider} of an adapter on the class path or module path.
 *
 * @apiNote For applications.
 */
public final class Stores {
    /**
     * The minimum request timeout of a store that is opened without a timeout: 1 s. The timeout grows with the TTL, as
     * {@link RequestTimeout} describes.
     */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    private Stores() {}

    /**
     * Opens the store at the given address, with the providers that the context class loader of the current thread
     * finds. The caller must close the store.
     *
     * @param address an address such as {@code etcd://localhost:2379}. The schemes {@code http} and {@code https} also
     *     mean etcd's API, as in the variable {@code MANDATE_STORE} of {@code mandate run}, unless a provider claims
     *     them
     * @throws IllegalArgumentException if no provider has the scheme of the address, or if the address is invalid
     */
    public static LeaseStore open(String address) {
        LeaseStore store = open(address, TIMEOUT_DEFAULT, Thread.currentThread().getContextClassLoader());
        RequestTimeout.followTtl(store);
        return store;
    }

    /**
     * Opens a store as {@link #open(String)} does, with a fixed request timeout and the given class loader.
     *
     * @param timeout the timeout of one request, regardless of the TTL; must be positive
     * @param adapters the class loader that finds the providers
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

    /** Returns all providers that the class loader finds. */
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
