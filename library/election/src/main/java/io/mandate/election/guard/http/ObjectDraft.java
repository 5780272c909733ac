package io.mandate.election.guard.http;

import io.mandate.election.internal.GuardRules;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of a guarded object, as the guarded work reads and replaces it. If the work writes nothing to the draft,
 * the content stays unchanged. A draft is valid only until the work returns, and is not thread-safe.
 *
 * @apiNote For applications.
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

    /** Returns the version that this write is based on, or an empty optional if the object does not exist. */
    public Optional<StoredObject> present() {
        return Optional.ofNullable(present);
    }

    /** Returns the draft's current content. The content of an object that does not exist yet has no bytes. */
    public Content content() {
        return content;
    }

    /**
     * Replaces the content of the draft, and returns this draft.
     *
     * @throws IllegalStateException if the work that received this draft has returned
     */
    public ObjectDraft write(Content next) {
        GuardRules.requireOpenDraft(taken, "object");
        content = next;
        return this;
    }

    /** Closes the draft to further writes, and returns its final content. */
    Content take() {
        taken = true;
        return content;
    }
}
