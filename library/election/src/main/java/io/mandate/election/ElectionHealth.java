package io.mandate.election;

/**
 * The state of a candidate at one moment, for health checks. Do not use it to decide whether to write.
 *
 * @param state whether the candidate campaigns or leads
 * @param storeFailure a description of the last failure of the store; empty if the store has answered since
 * @param refusal why the candidate cannot write, with the remedy: guards refuse its terms, or its election has
 *     {@linkplain ElectionMove moved} away. The text is empty otherwise, and becomes empty ten minutes after the last
 *     refusal by a guard
 * @apiNote For applications.
 */
public record ElectionHealth(State state, String storeFailure, String refusal) {
    /** The states of a candidate. */
    public enum State {
        /** The candidate does not campaign. */
        NOT_CAMPAIGNING,
        /** The candidate waits to lead, or to lead again. */
        CAMPAIGNING,
        /** The candidate leads. Call {@link Term#requireValid} before you act as the leader. */
        LEADING
    }
}
