package io.mandate.election;

/**
 * The reason why a term ended.
 *
 * @apiNote For applications.
 */
public enum TermEnd {
    /** The holder's work returned and the election was released. */
    RESIGNED,
    /** The holder was asked to finish and did not finish within the drain timeout, or a lock reached its hold limit. */
    OVERDUE,
    /** The deadline passed, because the store could not be reached or did not renew the lease in time. */
    STORE_UNREACHABLE,
    /** The deadline passed while this process or its machine was paused. */
    PAUSED,
    /**
     * The lease ended in the store before the deadline: the lease was revoked or ended by early take-over, or the
     * clocks drifted by more than the drift bound. The library also revokes a lease itself if the thread that renews
     * the lease fails.
     */
    REVOKED,
    /** A later term may have begun: the candidate's key was deleted, or a guard has seen a larger token. */
    SUPERSEDED
}
