package io.mandate.verify.simulation.raft;

import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
import io.mandate.raft.HardState;
import io.mandate.raft.Message.RollbackCheck;
import io.mandate.raft.Position;
import io.mandate.raft.Ready;
import io.mandate.raft.Snapshot;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a member. Writes take effect in order, when they are fsynced; a crash loses those that were not, or only
 * the later ones of them.
 */
final class MemberDisk {
    /** What a disk holds. */
    static final class Content {
        HardState hardState = HardState.FIRST;
        Snapshot start;
        TreeMap<Long, Entry> entries = new TreeMap<>();
        StateMachine state = new StateMachine();

        /** Of an image: how often its disk had been rolled back when it was taken. */
        int history;

        Content(Configuration configuration) {
            start = Snapshot.initial(configuration);
        }

        void become(Content other) {
            hardState = other.hardState;
            start = other.start;
            entries = new TreeMap<>(other.entries);
            state = other.state;
        }

        /** The hard state that the log's tail marker has for this content. */
        HardState marked() {
            return hardState.ifLost(last());
        }

        Position last() {
            return entries.isEmpty()
                    ? start.last()
                    : entries.lastEntry().getValue().position();
        }

        /**
         * Whether a rollback check names a later term than this has, or a later entry than this has or may have lost.
         */
        boolean contradicts(RollbackCheck rollbackCheck) {
            Position had = rollbackCheck.acknowledged();
            Position has = marked().possiblyLost();
            return rollbackCheck.seenTerm() > hardState.term()
                    || had.term() > has.term()
                    || (had.term() == has.term() && had.index() > has.index());
        }

        void write(Ready ready, @Nullable StateMachine restoredState) {
            ready.restored().ifPresent(snapshot -> {
                start = snapshot;
                entries.clear();
                if (restoredState != null) {
                    state = restoredState;
                }
            });
            ready.hardState().ifPresent(changed -> hardState = changed);
            List<Entry> added = ready.entries();
            if (!added.isEmpty()) {
                entries.tailMap(added.getFirst().index(), true).clear();
                added.forEach(entry -> entries.put(entry.index(), entry));
            }
        }
    }

    private record Write(Ready ready, @Nullable StateMachine restoredState) {}

    private final Content durable;

    /** As if all writes were fsynced. */
    private final Content written;

    private final Deque<Write> unsynced = new ArrayDeque<>();
    private int history;

    MemberDisk(Configuration configuration) {
        durable = new Content(configuration);
        written = new Content(configuration);
    }

    void write(Ready ready, @Nullable StateMachine restoredState) {
        written.write(ready, restoredState);
        unsynced.add(new Write(ready, restoredState));
    }

    /** Fsyncs the oldest write. */
    void force() {
        Write write = unsynced.remove();
        durable.write(write.ready(), write.restoredState());
    }

    /** @param marked whether the log's tail marker tells of the writes that are lost */
    void crash(RandomGenerator random, boolean marked) {
        int survivors = random.nextInt(unsynced.size() + 1);
        for (int i = 0; i < survivors; i++) {
            force();
        }
        if (marked && !unsynced.isEmpty()) {
            durable.hardState = written.marked();
        }
        unsynced.clear();
        written.become(durable);
    }

    /** A copy of what is durable. */
    Content image() {
        Content image = new Content(Configuration.EMPTY);
        image.become(durable);
        image.history = history;
        return image;
    }

    /**
     * Whether a lost tail can leave this image. One that was taken before the disk was rolled back cannot be left: it
     * may have entries of a later term than the tail marker knows.
     */
    boolean canLoseTailTo(Content image) {
        return image.history == history;
    }

    /** Rolls the disk back to an image while the member is down. */
    void rollBack(Content image) {
        history++;
        durable.become(image);
        written.become(image);
    }

    /** As {@link #rollBack}, but the log's tail marker is intact. */
    void loseTail(Content image) {
        HardState marked = durable.marked();
        durable.become(image);
        durable.hardState = marked;
        written.become(durable);
    }

    boolean contradicts(RollbackCheck rollbackCheck) {
        return durable.contradicts(rollbackCheck);
    }

    /** A snapshot of the state machine takes the place of the entries before {@code start}. It is fsynced at once. */
    void compact(StateMachine state, Snapshot start) {
        for (Content content : List.of(durable, written)) {
            content.state = state;
            content.start = start;
            content.entries.headMap(start.last().index(), true).clear();
        }
    }

    boolean isFsynced() {
        return unsynced.isEmpty();
    }

    /** The term that was written last, whether or not it is durable yet. */
    long term() {
        return written.hardState.term();
    }

    HardState hardState() {
        return durable.hardState;
    }

    Snapshot start() {
        return durable.start;
    }

    Collection<Entry> entries() {
        return durable.entries.values();
    }

    StateMachine state() {
        return durable.state;
    }

    /** An entry that was written, fsynced or not. */
    @Nullable
    Entry entry(long index) {
        return written.entries.get(index);
    }

    Position position(long index) {
        Entry entry = written.entries.get(index);
        return entry == null ? written.start.last() : new Position(entry.index(), entry.term());
    }

    long firstIndex() {
        return written.start.last().index() + 1;
    }

    long lastIndex() {
        return written.entries.isEmpty() ? written.start.last().index() : written.entries.lastKey();
    }
}
