package io.mandate.verify.history;

/**
 * A change as a watch of the whole store reported it, with the new state of its key: a client's put, or a deletion with
 * a lease, after which the value is 0 and only the modification revision is set.
 */
public record LogEntry(int key, KeyVersion state) {
    public long revision() {
        return state.modRevision();
    }

    boolean isDeletion() {
        return state.value() == 0;
    }
}
