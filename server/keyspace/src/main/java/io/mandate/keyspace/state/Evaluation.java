package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Compare;
import io.mandate.keyspace.index.Version;

/** Evaluates the conditions ({@link Compare}) of a transaction against the keys at one revision. */
public final class Evaluation {
    private Evaluation() {}

    /** Whether {@code compare} holds at {@code revision}. */
    public static boolean holds(State state, Compare compare, long revision) {
        boolean[] seen = new boolean[1];
        boolean holdsForAll = state.index.scan(compare.keys(), revision, version -> {
            seen[0] = true;
            return holds(compare, version);
        });
        if (seen[0]) {
            return holdsForAll;
        }
        return compare.target() != Compare.Target.VALUE && related(Long.compare(0, compare.number()), compare);
    }

    private static boolean holds(Compare compare, Version version) {
        int order = switch (compare.target()) {
            case VERSION -> Long.compare(version.version(), compare.number());
            case CREATE_REVISION -> Long.compare(version.createRevision(), compare.number());
            case MOD_REVISION -> Long.compare(version.modRevision(), compare.number());
            case LEASE -> Long.compare(version.leaseId(), compare.number());
            case VALUE -> version.value().compareTo(compare.value());
        };
        return related(order, compare);
    }

    private static boolean related(int order, Compare compare) {
        return switch (compare.relation()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
        };
    }
}
