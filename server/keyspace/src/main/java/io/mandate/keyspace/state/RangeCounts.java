package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.index.Version;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Counts the keys of ranges, exactly, and remembers the last counts, so that a client that reads in pages does not have
 * the rest of its range counted for each page. Thread-safe; not part of the replicated state.
 *
 * <p>A remembered count is called a fact, because it stays true: it says how many keys a range had at a revision. The
 * count of a slightly narrower range at another revision is derived from a fact, by subtracting the few keys that are
 * only in the wider range, and by applying the changes between the two revisions. If no fact helps, the keys are
 * counted one by one.
 *
 * <p>A tree with counts in its nodes would also spare the first page its walk, but it would have to be a concurrent
 * tree of our own, with counts for old revisions.
 */
final class RangeCounts {
    /**
     * The number of remembered counts. This many clients can read in pages at the same time without displacing each
     * other's facts.
     */
    static final int SLOTS = 256;

    /**
     * A count below this is not remembered, because counting so few keys is as fast as finding a fact. It is also the
     * most keys that a fact's range may have beyond a range whose count is derived from it.
     */
    static final int FEW_KEYS = 64;

    /**
     * The most bytes that the start key and the end key of a remembered range may have together. It bounds the memory
     * of all facts to about 600 KB.
     */
    private static final int RANGE_BYTES_MAX = 2 << 10;

    private static final long UNKNOWN = -1;

    private record Fact(KeyRange keys, long revision, long count) {}

    private final State state;
    private final AtomicReferenceArray<Fact> facts = new AtomicReferenceArray<>(SLOTS);
    private final AtomicInteger longWalks = new AtomicInteger();

    RangeCounts(State state) {
        this.state = state;
    }

    /**
     * Counts a range that is not a single key, at a published revision. As with any read, the result is valid only if a
     * check after the read shows that {@link State#cutRevision()} has not passed the revision.
     *
     * @param rest the part of the range whose count is remembered
     * @param outsideRest the number of keys in the other part
     */
    long count(KeyRange keys, long revision, KeyRange rest, long outsideRest) {
        int slot = nearest(keys, revision);
        long count = slot < 0 ? UNKNOWN : derive(facts.get(slot), keys, revision);
        if (count == UNKNOWN) {
            slot = -1;
            count = state.index.count(keys, revision);
        }
        if (count - outsideRest >= FEW_KEYS
                && rest.key().size() + rest.end().size() <= RANGE_BYTES_MAX
                && isUncut(revision)) {
            // The new fact replaces the fact from which it was derived. A count made key by key takes the next slot.
            facts.set(
                    slot < 0 ? Math.floorMod(longWalks.getAndIncrement(), SLOTS) : slot,
                    new Fact(rest, revision, count - outsideRest));
        }
        return count;
    }

    /** How many of the remembered counts were made key by key. Each took the next slot. */
    int longWalks() {
        return longWalks.get();
    }

    /** The slot of the narrowest range that includes {@code keys}, at the nearest revision; -1 if there is none. */
    private int nearest(KeyRange keys, long revision) {
        int bestSlot = -1;
        Fact best = null;
        for (int slot = 0; slot < SLOTS; slot++) {
            Fact fact = facts.get(slot);
            if (fact != null && includes(fact.keys, keys) && (best == null || isNearer(fact, best, revision))) {
                best = fact;
                bestSlot = slot;
            }
        }
        return bestSlot;
    }

    /**
     * Whether {@code wide} includes {@code narrow}, and has the same start or the same end. That is enough, because a
     * client that reads in pages keeps either the start or the end of its range.
     */
    private static boolean includes(KeyRange wide, KeyRange narrow) {
        if (wide.end().equals(narrow.end())) {
            return wide.key().compareTo(narrow.key()) <= 0;
        }
        return wide.key().equals(narrow.key())
                && !narrow.isOpenEnded()
                && !narrow.isEmpty()
                && wide.contains(narrow.end());
    }

    private static boolean isNearer(Fact fact, Fact other, long revision) {
        return fact.keys.equals(other.keys)
                ? Math.abs(fact.revision - revision) < Math.abs(other.revision - revision)
                : includes(other.keys, fact.keys) || (!includes(fact.keys, other.keys) && fact.count < other.count);
    }

    /**
     * Derives the count of a range from a fact; returns {@link #UNKNOWN} if that is impossible or too costly. The fact
     * is checked again, because another thread may just have replaced it.
     */
    private long derive(Fact fact, KeyRange keys, long revision) {
        if (keys.isEmpty() || !includes(fact.keys, keys)) {
            return UNKNOWN;
        }
        long between = keysBetween(fact, keys);
        long older = Math.min(fact.revision, revision);
        long from = state.history.positionOf(older + 1);
        long to = state.history.positionOf(Math.max(fact.revision, revision) + 1);
        // Reading a change in history is several times as fast as counting a key in the index, so deriving pays up to
        // four changes for each key.
        if (between == UNKNOWN || to - from > 4 * fact.count) {
            return UNKNOWN;
        }
        long growth = growth(keys, from, to);
        return isUncut(older) ? fact.count - between + (revision > fact.revision ? growth : -growth) : UNKNOWN;
    }

    /**
     * Counts the keys that are in the fact's range but not in {@code keys}; returns {@link #UNKNOWN} if that means
     * examining more than {@link #FEW_KEYS}.
     */
    private long keysBetween(Fact fact, KeyRange keys) {
        if (fact.keys.equals(keys)) {
            return 0;
        }
        KeyRange between = fact.keys.end().equals(keys.end())
                ? new KeyRange(fact.keys.key(), keys.key())
                : new KeyRange(keys.end(), fact.keys.end());
        long count = 0;
        int examined = 0;
        for (Version head : state.index.heads(between)) {
            if (++examined > FEW_KEYS) {
                return UNKNOWN;
            }
            count += head.liveAt(fact.revision) == null ? 0 : 1;
        }
        return count;
    }

    /** The keys of a range that a part of history creates, less those that it deletes. */
    private long growth(KeyRange keys, long from, long to) {
        long growth = 0;
        for (long position = from; position < to; position++) {
            Version change = state.history.at(position);
            if (change != null && change.version() <= 1 && keys.contains(Bytes.owning(change.key()))) {
                growth += change.isTombstone() ? -1 : 1;
            }
        }
        return growth;
    }

    /**
     * Whether no version that is visible at this revision or a later one has been removed by a compaction. Must be
     * called after the read that it validates.
     */
    private boolean isUncut(long revision) {
        return state.cutRevision() <= revision;
    }
}
