package io.mandate.verify.simulation.raft;

import io.mandate.raft.Ballot;
import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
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
    private static final class Content {
        Ballot ballot = Ballot.FIRST;
        Snapshot start;
        TreeMap<Long, Entry> entries = new TreeMap<>();
        StateMachine state = new StateMachine();

        Content(Configuration configuration) {
            start = Snapshot.initial(configuration);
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

    void crash(RandomGenerator random) {
        int survivors = random.nextInt(unforced.size() + 1);
        for (int i = 0; i < survivors; i++) {
            force();
        }
        unforced.clear();
        written.ballot = durable.ballot;
        written.start = durable.start;
        written.entries = new TreeMap<>(durable.entries);
        written.state = durable.state;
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
