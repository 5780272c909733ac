package io.mandate.election.internal.elections.session;

/**
 * An input of the lease state machine {@link Session}: a command of the lease's holder, an answer of the store, or a
 * timer.
 */
public sealed interface SessionEvent {
    /**
     * The lease must be renewed at once: a waiting candidate has become the leader, or the connection that the lease is
     * bound to is new or lost.
     */
    record RenewNow() implements SessionEvent {}

    /** The holder wants a lease. */
    record Open() implements SessionEvent {}

    /**
     * The store granted a lease.
     *
     * @param attempt the attempt number of the {@link SessionEffect.Grant} that this answers
     * @param ttlMillis as granted, which may differ from the request
     */
    record Granted(long attempt, long leaseId, long ttlMillis) implements SessionEvent {}

    /**
     * The store renewed the lease.
     *
     * @param attempt the attempt number of the {@link SessionEffect.Renew} that this answers
     */
    record Renewed(long attempt, long ttlMillis) implements SessionEvent {}

    /**
     * The store has no such lease.
     *
     * @param attempt the attempt number of the {@link SessionEffect.Renew} that this answers
     */
    record NotFound(long attempt) implements SessionEvent {}

    /**
     * A request failed; whether it took effect is unknown.
     *
     * @param attempt the attempt number of the {@link SessionEffect.Grant} or {@link SessionEffect.Renew}
     */
    record Failed(long attempt) implements SessionEvent {}

    /**
     * A timer has fired. The driver sends this event at the moment of the last {@link SessionEffect.WakeAt}; at any
     * other moment it does no harm.
     */
    record Tick() implements SessionEvent {}

    /** The holder no longer trusts the state of the keys on its lease, and wants a new lease. */
    record GiveUp() implements SessionEvent {}

    /** The holder wants no lease any more. */
    record Close() implements SessionEvent {}
}
