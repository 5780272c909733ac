package io.mandate.console.view;

/**
 * A key with its value and metadata, as the console reads it from any kind of store. Key and value are bytes, because a
 * Mandate node also holds binary keys. The arrays are not copied, so callers must not modify them.
 *
 * @apiNote For integrations.
 */
public interface StoredKey {
    byte[] key();

    byte[] value();

    /** Returns the length of the value in bytes. A node can compute it without assembling the value from its pieces. */
    default int valueBytes() {
        return value().length;
    }

    /** The revision that has created the key. */
    long creation();

    /** The id of the key's lease, or 0. */
    long leaseId();
}
