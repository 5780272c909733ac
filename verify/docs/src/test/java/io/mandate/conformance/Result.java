package io.mandate.conformance;

/**
 * What a check has found on a store.
 *
 * @param kind the worst kind that any test class has met, except that a check which passed once applies to the store
 * @param reason why the check does not apply; empty otherwise
 */
record Result(Kind kind, String reason) {
    /** From the weakest to the strongest. */
    enum Kind {
        NOT_RUN,
        SKIPPED,
        PASSED,
        FAILED
    }

    static final Result NOT_RUN = new Result(Kind.NOT_RUN, "");

    static Result of(String kind, String reason) {
        return new Result(
                switch (kind) {
                    case "passed" -> Kind.PASSED;
                    case "skipped" -> Kind.SKIPPED;
                    case "failed" -> Kind.FAILED;
                    default -> throw new IllegalArgumentException("'" + kind + "' is no result of a check");
                },
                reason);
    }

    /** Of two test classes on one store. */
    Result and(Result other) {
        return other.kind.compareTo(kind) > 0 ? other : this;
    }
}
