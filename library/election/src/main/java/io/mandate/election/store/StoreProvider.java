package io.mandate.election.store;

import java.time.Duration;
import java.util.List;

/**
 * Opens stores by their address, for programs that are configured by text, such as the {@code mandate} command. An
 * adapter names its provider in {@code META-INF/services} and in its module declaration. {@link Stores} finds it.
 */
public interface StoreProvider {
    /** What the addresses begin with, up to the first colon: lower-case letters, digits, hyphens and plus signs. */
    List<String> schemes();

    /** An address with the parts that it must have and may have, for help and for messages. */
    String example();

    /**
     * Opens a store, which may be away.
     *
     * @param address begins with one of the schemes
     * @param timeout of one request
     * @throws StoreException if the adapter must reach the store to open it, and cannot
     * @throws IllegalArgumentException if the address is wrong; names the part and the remedy, and no password
     */
    LeaseStore open(String address, Duration timeout);
}
