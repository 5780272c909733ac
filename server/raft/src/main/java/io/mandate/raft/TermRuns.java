package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

import java.util.ArrayList;
import java.util.List;

/**
 * The Raft term of each entry, as the first position of each run of entries of one term. A log has few terms, so this
 * stays in memory when the entries do not.
 */
final class TermRuns {
    /** The first position of each run, in ascending order of index and term. The first run covers the log's start. */
    private final List<Position> firsts = new ArrayList<>();

    TermRuns(Position start) {
        firsts.add(start);
    }

    /** Adds the next entry. */
    void add(long index, long term) {
        Position lastRun = firsts.getLast();
        long lastTerm = lastRun.term();
        check(index > lastRun.index(), "entry %d is added after entry %d", index, lastRun.index());
        check(term >= lastTerm, "an entry of term %d follows one of term %d", term, lastTerm);
        if (term > lastTerm) {
            firsts.add(new Position(index, term));
        }
    }

    /** The term of an entry that is in the log, or is the log's start. */
    long termAt(long index) {
        return firsts.get(runOf(index)).term();
    }

    private long startIndex() {
        return firsts.getFirst().index();
    }

    private int runOf(long index) {
        check(
                index >= startIndex(),
                "the term of entry %d is asked for, but the log starts at %d",
                index,
                startIndex());
        int run = firsts.size() - 1;
        while (run > 0 && firsts.get(run).index() > index) {
            run--;
        }
        return run;
    }

    /** The last index, up to {@code index}, whose term is at most {@code term}; the log's start if there is none. */
    long lastIndexWithin(long index, long term) {
        long last = index;
        int run = runOf(index);
        while (run > 0 && firsts.get(run).term() > term) {
            last = firsts.get(run).index() - 1;
            run--;
        }
        return firsts.get(run).term() > term ? firsts.get(run).index() : last;
    }

    /** Drops the entries from {@code index} on. */
    void truncateFrom(long index) {
        check(index > startIndex(), "entry %d is dropped, but the log starts at %d", index, startIndex());
        while (firsts.size() > 1 && firsts.getLast().index() >= index) {
            firsts.removeLast();
        }
    }

    /** Makes an entry the log's start. */
    void startAt(Position start) {
        int run = runOf(start.index());
        firsts.subList(0, run + 1).clear();
        firsts.add(0, start);
    }

    /** Drops everything. */
    void reset(Position start) {
        firsts.clear();
        firsts.add(start);
    }
}
