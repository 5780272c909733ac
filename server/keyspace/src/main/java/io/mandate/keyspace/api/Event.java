package io.mandate.keyspace.api;

import org.jspecify.annotations.Nullable;

/**
 * A change of one key at one revision.
 *
 * @param keyValue the key after the change; for a delete only the key and the revision are set
 * @param previous the key before the revision, also if the revision changed it twice; null if it did not exist or was
 *     compacted, and for a put that creates the key again in the transaction that deleted it
 */
public record Event(Type type, KeyValue keyValue, @Nullable KeyValue previous) {

    /** The kind of change. */
    public enum Type {
        PUT,
        DELETE
    }

    public long revision() {
        return keyValue.modRevision();
    }
}
