package io.mandate.spring.boot.internal.advice;

/** Decides in which term a call of a {@code @LeaderOnly} method may run. Pure. */
final class CallRules {
    /** What the caller has of the method's election. */
    enum Caller {
        /** Lasting work that nobody has replaced, and that has not returned. */
        LASTS,
        /** A term, which may be over. */
        HAS_TERM,
        /** A valid term, whose beans the caller stops. */
        CLEANS_UP,
        /** A term that is over, and whose beans and listeners the caller tells so. */
        CLEANS_UP_LATE,
        NOTHING
    }

    /** What the called method is. */
    enum Callee {
        /** The {@code start} of a leader-only bean. */
        START,
        LISTENER_OF_LOSS,
        OTHER
    }

    enum Verdict {
        /** The work keeps its term itself, and at a shutdown only Spring decides how long to wait for it. */
        IN_CALLERS_WORK,
        /** The call runs in the caller's term, and a hand-over waits for it. */
        IN_CALLERS_TERM,
        /** As {@link #IN_CALLERS_TERM}, but throws if that term is over, so that its work takes no later token. */
        IF_STILL_VALID,
        /** The call runs if this instance leads, after a wait while no leader is known. */
        IF_LEADING,
        SKIP,
        /** Spring's own start of a bean is dropped, because only a term starts it. */
        IGNORE
    }

    private CallRules() {}

    static Verdict decide(Caller caller, Callee callee) {
        return switch (caller) {
            case LASTS -> Verdict.IN_CALLERS_WORK;
            case HAS_TERM -> Verdict.IF_STILL_VALID;
            case CLEANS_UP -> Verdict.IN_CALLERS_TERM;
            case CLEANS_UP_LATE -> callee == Callee.LISTENER_OF_LOSS ? Verdict.IN_CALLERS_TERM : Verdict.SKIP;
            case NOTHING -> callee == Callee.START ? Verdict.IGNORE : Verdict.IF_LEADING;
        };
    }
}
