package io.mandate.outbox.internal.table;

import java.util.List;

/** Where a message stands, which also decides what its column {@code due} means. */
public enum State {
    /** Waits for its first call. */
    FRESH(0),
    /** Waits for a further call. */
    RETRY(1),
    /** Has lost its lease twice, and so may be what kills its instances. It runs alone. */
    SUSPECT(2),
    /** Is claimed, with a lease until it is due or as long as a row of renewal says. */
    RUNNING(3),
    /** Waits for an operator. It was due when it died. */
    DEAD(4),
    /** Is a finished message, keeps a message's key, or renews a lease. It is deleted when it is due. */
    DONE(5),
    /** Waits for an instance that can read it. */
    UNREADABLE(6);

    /** The states from which a message is claimed. */
    public static final List<State> WAITING = List.of(FRESH, RETRY, SUSPECT, UNREADABLE);

    final int code;

    State(int code) {
        this.code = code;
    }

    /** Returns the SQL condition for this state, which is also the assignment of it. */
    String is() {
        return "state = " + code;
    }
}
