package io.mandate.verify.simulation.raft;

import io.mandate.raft.Ballot;
import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
import io.mandate.raft.Message.Reminder;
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
 * The disk of a member. Writes take effect in order, when they are forced; a crash loses those that were not, or only
 * the later ones of them.
 */
final class MemberDisk {
    /** What a disk holds. */
    static final class Content {
        Ballot ballot = Ballot.FIRST;
        Snapshot start;
        TreeMap<Long, Entry> entries = new TreeMap<>();
        StateMachine state = new StateMachine();

        /** Of an image: how often its disk had gone back when it was taken. */
        int history;

        Content(Configuration configuration) {
            start = Snapshot.initial(configuration);
        }

        void become(Content other) {
            ballot = other.ballot;
            start = other.start;
            entries = new TreeMap<>(other.entries);
            state = other.state;
        }

        /** The ballot that the witness of the log has for this content. */
        Ballot witnessed() {
            return ballot.ifLost(last());
        }

        Position last() {
            return entries.isEmpty()
                    ? start.last()
                    : entries.lastEntry().getValue().position();
        }

        /** Whether a reminder names a later term than this has, or a later entry than this has or doubts. */
        boolean contradicts(Reminder reminder) {
            Position had = reminder.acknowledged();
            Position has = witnessed().doubt();
            return reminder.seenTerm() > ballot.term()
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
            ready.ballot().ifPresent(changed -> ballot = changed);
            List<Entry> added = ready.entries();
            if (!added.isEmpty()) {
                entries.tailMap(added.get(0).index(), true).clear();
                added.forEach(entry -> entries.put(entry.index(), entry));
            }
        }
    }

    private record Write(Ready ready, @Nullable StateMachine restoredState) {}

    private final Content durable;

    /** As if all writes were forced. */
    private final Content written;

    private final Deque<Write> unforced = new ArrayDeque<>();
    private int history;

    MemberDisk(Configuration configuration) {
        durable = new Content(configuration);
        written = new Content(configuration);
    }

    void write(Ready ready, @Nullable StateMachine restoredState) {
        written.write(ready, restoredState);
        unforced.add(new Write(ready, restoredState));
    }

    /** Forces the oldest write. */
    void force() {
        Write write = unforced.remove();
        durable.write(write.ready(), write.restoredState());
    }

    /** @param witnessed whether the witness of the log tells of the writes that are lost */
    void crash(RandomGenerator random, boolean witnessed) {
        int survivors = random.nextInt(unforced.size() + 1);
        for (int i = 0; i < survivors; i++) {
            force();
        }
        if (witnessed && !unforced.isEmpty()) {
            durable.ballot = written.witnessed();
        }
        unforced.clear();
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
     * Whether a lost tail can leave this image. One that was taken before the disk went back cannot be left: it may
     * have entries of a later term than the witness knows.
     */
    boolean canLoseTailTo(Content image) {
        return image.history == history;
    }

    /** Goes back to an image while the member is down. */
    void goBack(Content image) {
        history++;
        durable.become(image);
        written.become(image);
    }

    /** As {@link #goBack}, but the witness of the log is intact. */
    void loseTail(Content image) {
        Ballot witnessed = durable.witnessed();
        durable.become(image);
        durable.ballot = witnessed;
        written.become(durable);
    }

    boolean contradicts(Reminder reminder) {
        return durable.contradicts(reminder);
    }

    /** A snapshot of the state machine takes the place of the entries before {@code start}. It is forced at once. */
    void compact(StateMachine state, Snapshot start) {
        for (Content content : List.of(durable, written)) {
            content.state = state;
            content.start = start;
            content.entries.headMap(start.last().index(), true).clear();
        }
    }

    boolean isForced() {
        return unforced.isEmpty();
    }

    /** The term that was written last, whether or not it is durable yet. */
    long term() {
        return written.ballot.term();
    }

    Ballot ballot() {
        return durable.ballot;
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

    /** An entry that was written, forced or not. */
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
