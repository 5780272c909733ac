package io.mandate.election.store;

import java.time.Duration;
import java.util.List;

/**
 * A service that opens stores by their address, for programs that are configured by text, such as the {@code mandate}
 * command. An adapter declares its provider in {@code META-INF/services} and in its module declaration, where
 * {@link Stores} finds the provider.
 *
 * @apiNote For integrations.
 */
public interface StoreProvider {
    /**
     * Returns the schemes of the addresses that this provider opens. A scheme is the part before the first colon, and
     * consists of lower-case letters, digits, hyphens and plus signs.
     */
    List<String> schemes();

    /** Returns a pattern of an address with its required and optional parts, for help texts and messages. */
    String example();

    /**
     * Opens the store at the given address. The store may be unreachable at this time.
     *
     * @param address an address that begins with one of the {@link #schemes}
     * @param timeout the timeout of one request
     * @throws StoreException if the adapter must reach the store to open it, and cannot
     * @throws IllegalArgumentException if the address is invalid; the message names the invalid part and the remedy,
     *     and contains no password
     */
    LeaseStore open(String address, Duration timeout);
}
