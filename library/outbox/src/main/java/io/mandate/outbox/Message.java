package io.mandate.outbox;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A payload with a key or a due time, for {@link Outbox#send}.
 *
 * @param key null if the message has none
 * @param due the earliest time of its call, by the database's clock
 * @apiNote For applications.
 */
public record Message(Object payload, @Nullable String key, Instant due) {
    private static final Instant LATEST = Instant.parse("9999-01-01T00:00:00Z");

    /** Checks the bounds. */
    public Message {
        Objects.requireNonNull(payload, "the payload of a message");
        if (key != null && key.isBlank()) {
            throw new IllegalArgumentException("the key of a message is blank: name what must happen only once");
        } else if (due.isBefore(Instant.EPOCH) || due.isAfter(LATEST)) {
            throw new IllegalArgumentException("a message is due at " + due + ": choose a year from 1970 to 9998");
        }
    }

    /** Returns a message that is due at once. */
    public static Message of(Object payload) {
        return new Message(payload, null, Instant.EPOCH);
    }

    /**
     * Returns this message with a key. A second message of the same handler and key is dropped, for a week after the
     * first was due, and while that one is unfinished. Only a hash of the key is stored.
     */
    public Message withKey(String key) {
        return new Message(payload, Objects.requireNonNull(key, "the key of a message"), due);
    }

    /** Returns this message with a time before which it is not delivered. */
    public Message dueAt(Instant time) {
        return new Message(payload, key, time);
    }
}
