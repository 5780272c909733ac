package io.mandate.console.view;

/** A key of any store. A node's keys need not be text, and are not copied, so nobody may change the arrays. */
public interface StoredKey {
    byte[] key();

    byte[] value();

    /** The length of the value, which a node knows without joining its pieces. */
    default int valueBytes() {
        return value().length;
    }

    /** The revision that has created the key. */
    long creation();

    /** The id of the key's lease, or 0. */
    long leaseId();
}
