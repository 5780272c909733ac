package io.mandate.election.guard.http;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a write: the version that the writer has read, which the object must still have. This class is
 * immutable.
 *
 * @apiNote For applications.
 */
public final class Expected {
    private static final Expected ABSENT = new Expected(null);

    private final @Nullable String etag;

    private Expected(@Nullable String etag) {
        this.etag = etag;
    }

    /** Returns the condition that the object does not exist. */
    public static Expected absent() {
        return ABSENT;
    }

    /**
     * Returns the condition that the object has the given ETag.
     *
     * @param etag the ETag with its quotes, as {@link StoredObject#etag()} returns it
     * @throws IllegalArgumentException if the ETag is weak or malformed
     */
    public static Expected etag(String etag) {
        StrongETag.problem(etag).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        return new Expected(etag);
    }

    boolean matches(Optional<StoredObject> current) {
        return current.map(object -> object.etag().equals(etag)).orElse(etag == null);
    }

    @Override
    public String toString() {
        return etag == null ? "no such object" : etag;
    }
}
