package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Compare;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.index.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Evaluates ranges and compares at one revision. */
public final class Evaluation {
    private Evaluation() {}

    /**
     * Reads a range.
     *
     * <p>As in etcd, a limit without a sort order is applied before a sort by a field other than the key: the first
     * {@code limit + 1} keys are sorted, and the last of them is omitted. With a sort order or a filter, the limit is
     * applied last.
     *
     * @param readRevision the revision to read at
     * @param storeRevision the revision of the outcome
     */
    public static Outcome.Ranged range(State state, TxnOperation.Range range, long readRevision, long storeRevision) {
        Selection selection = new Selection(range);
        state.index.scan(range.keys(), readRevision, selection::add);
        return selection.outcome(storeRevision);
    }

    /** Whether {@code compare} holds at {@code revision}. */
    public static boolean holds(State state, Compare compare, long revision) {
        boolean[] seen = new boolean[2];
        state.index.scan(compare.keys(), revision, version -> {
            seen[0] = true;
            seen[1] |= !holds(compare, version);
        });
        if (seen[0]) {
            return !seen[1];
        }
        return compare.target() != Compare.Target.VALUE && related(Long.compare(0, compare.number()), compare);
    }

    private static boolean holds(Compare compare, Version version) {
        int order = switch (compare.target()) {
            case VERSION -> Long.compare(version.version(), compare.number());
            case CREATE_REVISION -> Long.compare(version.createRevision(), compare.number());
            case MOD_REVISION -> Long.compare(version.modRevision(), compare.number());
            case LEASE -> Long.compare(version.leaseId(), compare.number());
            case VALUE ->
                Arrays.compareUnsigned(version.value(), compare.value().sharedArray());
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

    /** The versions that match a range. Only those in the outcome are converted to key-values. */
    private static final class Selection {
        private final TxnOperation.Range range;
        private final List<Version> selected = new ArrayList<>();
        private final boolean sorted;
        private final long selectedMax;
        private long count;

        Selection(TxnOperation.Range range) {
            this.range = range;
            boolean byKeyAscending = range.sortTarget() == TxnOperation.Range.SortTarget.KEY
                    && range.sortOrder() != TxnOperation.Range.SortOrder.DESCENDING;
            this.sorted = !byKeyAscending;
            boolean limitsLast = range.limit() <= 0
                    || range.limit() == Long.MAX_VALUE
                    || (sorted && range.sortOrder() != TxnOperation.Range.SortOrder.NONE);
            this.selectedMax = limitsLast || (sorted && hasFilter()) ? Long.MAX_VALUE : range.limit() + 1;
        }

        void add(Version version) {
            count++;
            if (!range.countOnly() && selected.size() < selectedMax && passes(version)) {
                selected.add(version);
            }
        }

        Outcome.Ranged outcome(long storeRevision) {
            if (sorted) {
                sort();
            }
            boolean more = range.limit() > 0 && selected.size() > range.limit();
            int size = more ? (int) range.limit() : selected.size();
            List<KeyValue> keyValues = new ArrayList<>(size);
            for (Version version : selected.subList(0, size)) {
                keyValues.add(range.keysOnly() ? version.toKeyOnly() : version.toKeyValue());
            }
            return new Outcome.Ranged(storeRevision, keyValues, count, more);
        }

        private boolean hasFilter() {
            return range.minModRevision() != 0
                    || range.maxModRevision() != 0
                    || range.minCreateRevision() != 0
                    || range.maxCreateRevision() != 0;
        }

        private boolean passes(Version version) {
            long mod = version.modRevision();
            long create = version.createRevision();
            return (range.minModRevision() == 0 || mod >= range.minModRevision())
                    && (range.maxModRevision() == 0 || mod <= range.maxModRevision())
                    && (range.minCreateRevision() == 0 || create >= range.minCreateRevision())
                    && (range.maxCreateRevision() == 0 || create <= range.maxCreateRevision());
        }

        /** Equal versions stay in ascending key order, also in a descending sort. */
        private void sort() {
            if (range.sortTarget() == TxnOperation.Range.SortTarget.KEY) {
                Collections.reverse(selected);
                return;
            }
            Comparator<Version> order = switch (range.sortTarget()) {
                case KEY -> Comparator.comparing(Version::key, Arrays::compareUnsigned);
                case VERSION -> Comparator.comparingLong(Version::version);
                case CREATE_REVISION -> Comparator.comparingLong(Version::createRevision);
                case MOD_REVISION -> Comparator.comparingLong(Version::modRevision);
                case VALUE -> Comparator.comparing(Version::value, Arrays::compareUnsigned);
            };
            if (range.sortOrder() == TxnOperation.Range.SortOrder.DESCENDING) {
                order = order.reversed();
            }
            if (range.limit() == 1 && !selected.isEmpty()) {
                // Each of many waiters for a lock asks for the first or the last of them: that needs no sort.
                selected.set(0, Collections.min(selected, order));
            } else {
                selected.sort(order);
            }
        }
    }
}
