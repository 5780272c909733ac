package io.mandate.election.guard.http;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link ObjectGuardBuilder#build(java.net.URI)} and its {@code write}, which returns a
 *     {@code GuardedWrite}
 */
@Deprecated
public sealed interface ObjectWrite {
    /**
     * The write took effect.
     *
     * @param knownETag the ETag of the written version, as in {@link StoredObject#etag}
     */
    record Written(Content content, @Nullable String knownETag) implements ObjectWrite {
        /** Returns the ETag of the written version, if it is known. */
        public Optional<String> etag() {
            return Optional.ofNullable(knownETag);
        }
    }

    /** The object has another version, or none, and nothing was written. */
    record Changed(@Nullable StoredObject present) implements ObjectWrite {
        /** Returns the version that the object has, or an empty optional if the object does not exist. */
        public Optional<StoredObject> current() {
            return Optional.ofNullable(present);
        }
    }
}
