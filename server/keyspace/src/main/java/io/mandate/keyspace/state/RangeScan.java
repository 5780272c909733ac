package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.api.TxnOperation.Range.SortOrder;
import io.mandate.keyspace.api.TxnOperation.Range.SortTarget;
import io.mandate.keyspace.index.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes one etcd Range request at one revision: walks the key index, and applies the request's filters, sort order
 * and limit. It stops when the response exceeds its size budget, the {@link Allowance}. A sorted scan with a limit
 * regularly drops the keys that cannot be in the result, so its memory depends on the limit and not on the size of the
 * range.
 *
 * <p>As in etcd, a limit without a sort order is applied before a sort by a field other than the key: the first
 * {@code limit + 1} keys are sorted, and the last of them is omitted. With a sort order or a filter, the limit is
 * applied last.
 */
public final class RangeScan {
    /** A sorted scan collects at least this many keys beyond the limit before it sorts and drops the excess. */
    private static final int SORTED_TOGETHER_MIN = 32;

    private final State state;
    private final TxnOperation.Range range;
    private final long revision;
    private final Allowance allowance;
    private final long limit;
    private final List<Version> selected = new ArrayList<>(1);

    /** The number of keys that were visited. The next field counts those of them that passed the filters. */
    private long visited;

    private long passed;

    /** The key at which the limit was reached, and the number of keys visited up to it. */
    private @Nullable Version last;

    private long visitedToLast;

    /**
     * In a sorted scan, the last version that is within the limit so far. Only versions that sort before it are kept.
     */
    private @Nullable Version worst;

    private RangeScan(State state, TxnOperation.Range range, long revision, Allowance allowance) {
        this.state = state;
        this.range = range;
        this.revision = revision;
        this.allowance = allowance;
        this.limit = range.limit() > 0 ? range.limit() : Long.MAX_VALUE;
    }

    /**
     * Reads a range for a client. The outcome is incomplete if the allowance is exceeded.
     *
     * @param revision the revision to read at, which is published
     * @param storeRevision the revision of the outcome
     */
    public static Outcome.Ranged read(
            State state, TxnOperation.Range range, long revision, long storeRevision, Allowance allowance) {
        return new RangeScan(state, range, revision, allowance).outcome(storeRevision, state.counts);
    }

    /**
     * As {@link #read}, for a range within a write. Its revision may be rolled back, so counts are not cached in
     * {@link RangeCounts}.
     */
    static Outcome.Ranged readInCommand(
            State state, TxnOperation.Range range, long revision, long storeRevision, Allowance allowance) {
        return new RangeScan(state, range, revision, allowance).outcome(storeRevision, null);
    }

    private Outcome.Ranged outcome(long storeRevision, @Nullable RangeCounts counts) {
        boolean visitedAll = !allowance.isExceeded() && !range.countOnly() && select();
        if (allowance.isExceeded() || !allowance.builds()) {
            return new Outcome.Ranged(storeRevision, List.of(), 0, false);
        }
        long count = visitedAll ? visited : count(counts);
        return new Outcome.Ranged(storeRevision, new VersionList(selected, range.keysOnly()), count, passed > limit);
    }

    /** Collects the versions for the response; returns whether all keys of the range were visited. */
    private boolean select() {
        if (range.sortTarget() != SortTarget.KEY) {
            return selectSorted();
        }
        // Each step of a backward scan is a search in the index, so such a scan pays only if a limit ends it early.
        boolean backwards = isDescending() && limit != Long.MAX_VALUE;
        boolean visitedAll = backwards
                ? state.index.scanBackwards(range.keys(), revision, this::addInOrder)
                : state.index.scan(range.keys(), revision, this::addInOrder);
        if (isDescending() && !backwards) {
            Collections.reverse(selected);
        }
        return visitedAll;
    }

    private boolean addInOrder(Version version) {
        visited++;
        if (!passes(version)) {
            return true;
        }
        if (++passed > limit || !allowance.take(version, range.keysOnly())) {
            return false;
        }
        if (passed == limit) {
            last = version;
            visitedToLast = visited;
        }
        if (allowance.builds()) {
            selected.add(version);
        }
        return true;
    }

    /**
     * As {@link #select}, for a sort by a field other than the key. Versions that are equal in that field stay in
     * ascending key order, also in a descending sort.
     */
    private boolean selectSorted() {
        Comparator<Version> order = isDescending() ? ascending().reversed() : ascending();
        boolean limitsFirst = range.sortOrder() == SortOrder.NONE && !hasFilter();
        boolean visitedAll = state.index.scan(
                range.keys(), revision, version -> addCandidate(version, order) && !(limitsFirst && passed > limit));
        if (!allowance.isExceeded()) {
            keepBest(order);
            selected.forEach(version -> allowance.take(version, range.keysOnly()));
        }
        return visitedAll;
    }

    private boolean addCandidate(Version version, Comparator<Version> order) {
        visited++;
        if (!passes(version)) {
            return true;
        }
        if (++passed <= limit && !allowance.expect(passed)) {
            return false;
        }
        if (worst == null || order.compare(version, worst) < 0) {
            selected.add(version);
            if (selected.size() - limit >= Math.max(limit, SORTED_TOGETHER_MIN)) {
                keepBest(order);
            }
        }
        return true;
    }

    private void keepBest(Comparator<Version> order) {
        selected.sort(order);
        if (selected.size() > limit) {
            selected.subList((int) limit, selected.size()).clear();
            worst = selected.getLast();
        }
    }

    /** Counts the range, and remembers the count of the part that the next page will ask for. */
    private long count(@Nullable RangeCounts counts) {
        KeyRange keys = range.keys();
        if (counts == null || keys.isSingle()) {
            return state.index.count(keys, revision);
        }
        if (last == null) {
            return counts.count(keys, revision, keys, 0);
        }
        Bytes lastKey = Bytes.owning(last.key());
        // A client's next page starts at the last key or just after it. In descending order, the last key is the end of
        // the next page's range.
        return isDescending()
                ? counts.count(keys, revision, new KeyRange(keys.key(), lastKey), visitedToLast)
                : counts.count(keys, revision, new KeyRange(lastKey, keys.end()), visitedToLast - 1);
    }

    private boolean isDescending() {
        return range.sortOrder() == SortOrder.DESCENDING;
    }

    private Comparator<Version> ascending() {
        return switch (range.sortTarget()) {
            case KEY -> Comparator.comparing(Version::key, Arrays::compareUnsigned);
            case VERSION -> Comparator.comparingLong(Version::version);
            case CREATE_REVISION -> Comparator.comparingLong(Version::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(Version::modRevision);
            case VALUE -> Comparator.comparing(Version::value);
        };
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
}
