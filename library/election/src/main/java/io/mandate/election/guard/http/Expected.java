package io.mandate.election.guard.http;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The version that a writer has read, which must still be there when it writes. Immutable. */
public final class Expected {
    private static final Expected ABSENT = new Expected(null);

    private final @Nullable String etag;

    private Expected(@Nullable String etag) {
        this.etag = etag;
    }

    /** There is no such object. */
    public static Expected absent() {
        return ABSENT;
    }

    /**
     * The object is this version.
     *
     * @param etag as {@link StoredObject#etag()} gives it, with its quotes
     * @throws IllegalArgumentException if it is weak, or no entity tag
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
