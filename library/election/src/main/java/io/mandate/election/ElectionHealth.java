package io.mandate.election;

/**
 * The state of a candidate, for health checks: not to act upon.
 *
 * @param state the state
 * @param storeFailure the last failure of the store; empty if it has answered since
 * @param refusal why the candidate cannot write, with the remedy: guards refuse its terms, or its election has
 *     {@linkplain ElectionMove moved} away. Empty otherwise, and ten minutes after the last refusal by a guard
 */
public record ElectionHealth(State state, String storeFailure, String refusal) {
    /** The health of a candidate that is not refused. */
    public ElectionHealth(State state, String storeFailure) {
        this(state, storeFailure, "");
    }

    /** The states of a candidate. */
    public enum State {
        /** It does not campaign. */
        NOT_CAMPAIGNING,
        /** It waits to lead, or to lead again. */
        CAMPAIGNING,
        /** It leads. Before you act, call {@link Term#requireValid}. */
        LEADING
    }

    /** @deprecated use {@link State} */
    @Deprecated
    public enum Standing {
        OUT,
        CAMPAIGNING,
        LEADING
    }

    /** @deprecated use the constructor with a {@link State} */
    @Deprecated
    public ElectionHealth(Standing standing, String storeFailure) {
        this(standing == Standing.OUT ? State.NOT_CAMPAIGNING : State.valueOf(standing.name()), storeFailure);
    }

    /** @deprecated use {@link #state} */
    @Deprecated
    public Standing standing() {
        return state == State.NOT_CAMPAIGNING ? Standing.OUT : Standing.valueOf(state.name());
    }
}
