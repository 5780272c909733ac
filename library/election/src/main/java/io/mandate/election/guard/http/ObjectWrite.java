package io.mandate.election.guard.http;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * @deprecated use {@link ObjectGuardBuilder#build(java.net.URI)} and its {@code write}, which returns a
 *     {@code GuardedWrite}
 */
@Deprecated
public sealed interface ObjectWrite {
    /**
     * The write took effect.
     *
     * @param knownETag as {@link StoredObject#etag}
     */
    record Written(Content content, @Nullable String knownETag) implements ObjectWrite {
        public Optional<String> etag() {
            return Optional.ofNullable(knownETag);
        }
    }

    /** The object has another version, or none, and nothing was written. */
    record Changed(@Nullable StoredObject present) implements ObjectWrite {
        public Optional<StoredObject> current() {
            return Optional.ofNullable(present);
        }
    }
}
