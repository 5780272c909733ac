package io.mandate.verify.history;

/** A violated rule, and the operations or revisions that show it. */
public record Violation(Rule rule, String evidence) {

    /** The rules of a strictly serializable history. */
    public enum Rule {
        /** Two events, or two acknowledgements, have the same revision. */
        DUPLICATE_REVISION,
        /** The watch went back or skipped a revision. */
        GAP_IN_LOG,
        /** The same unique value was written at two revisions. */
        DOUBLE_APPLY,
        /** No client wrote the value of a revision. */
        UNOWNED_REVISION,
        /** A watch event's create revision or version does not follow from the events before it. */
        WRONG_EVENT,
        /** An acknowledged write is not in the log at its revision. */
        LOST_ACKNOWLEDGEMENT,
        /** A write was applied although the answer says that it was refused. */
        REFUSED_BUT_APPLIED,
        /** A write was applied although its comparison was false at that moment. */
        APPLIED_AGAINST_COMPARE,
        /** A write was refused although its comparison was true at the answer's revision. */
        REFUSED_AGAINST_COMPARE,
        /** An answer differs from the state at its revision. */
        WRONG_READ,
        /** An answer shows a state that an acknowledged write had replaced before the request was sent. */
        STALE_READ,
        /** A write got a smaller revision than one that was acknowledged before it was sent. */
        REAL_TIME_INVERSION
    }

    @Override
    public String toString() {
        return rule + ": " + evidence;
    }
}
