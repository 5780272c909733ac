package io.mandate.election.internal.elections.origin;

import java.util.Optional;

/**
 * How far a move has taken one election or lock name. The phase is not stored: {@link #of} derives it from the records
 * of both stores, so a mover that starts again, a follower and a message all agree on it.
 */
public enum MovePhase {
    /** The target has no record of the move. */
    NOT_BEGUN,
    /** The target has the {@link TransitRecord} and a copy of the jobs. The move can still be given up. */
    COPIED,
    /** The source has recorded the departure, and the target is not open yet. No job runs in either store. */
    SOURCE_CLOSED,
    /** The target has recorded the arrival. Locks below the name may still be held in the source. */
    DRAINING,
    /** Nothing is held in the source, which is no longer needed. */
    COMPLETE;

    /**
     * Returns the phase of a move for one name. Pure.
     *
     * @param source the origins of the source store, or {@link Origins#UNKNOWN} if they were not read;
     *     {@link #SOURCE_CLOSED} then appears as {@link #COPIED}
     * @param election the name in the target
     */
    public static MovePhase of(Origins source, Origins target, String election, String move) {
        Optional<TransitRecord> transit =
                target.transitOf(election).filter(found -> found.move().equals(move));
        if (target.wasMade(election, move)) {
            return transit.isPresent() && transit.equals(target.draining(election)) ? DRAINING : COMPLETE;
        }
        return transit.map(begun -> source.isSourceOf(begun) ? SOURCE_CLOSED : COPIED)
                .orElse(NOT_BEGUN);
    }

    /** Returns the phase of the move that has written this {@link TransitRecord} to the target. */
    public static MovePhase of(Origins source, Origins target, TransitRecord transit) {
        return of(source, target, transit.election(), transit.move());
    }

    /** Whether the name lives in the target. */
    public boolean hasArrived() {
        return compareTo(DRAINING) >= 0;
    }
}
