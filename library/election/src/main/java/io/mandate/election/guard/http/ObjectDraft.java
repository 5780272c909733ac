package io.mandate.election.guard.http;

import io.mandate.election.internal.GuardRules;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An object as guarded work reads and changes it. What the work does not replace stays as it is. Lent until the work
 * returns. Not thread-safe.
 */
public final class ObjectDraft {
    private static final Content EMPTY = Content.of(new byte[0]);

    private final @Nullable StoredObject present;
    private Content content;
    private boolean taken;

    ObjectDraft(@Nullable StoredObject present) {
        this.present = present;
        this.content = present == null ? EMPTY : present.content();
    }

    /** The version that this write follows; empty if there is no such object. */
    public Optional<StoredObject> present() {
        return Optional.ofNullable(present);
    }

    /** The content as it is now in this draft; no bytes if there is no such object yet. */
    public Content content() {
        return content;
    }

    /** Replaces the content. */
    public ObjectDraft write(Content next) {
        GuardRules.requireOpenDraft(taken, "object");
        content = next;
        return this;
    }

    /** Ends the loan. */
    Content take() {
        taken = true;
        return content;
    }
}
