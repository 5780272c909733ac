package io.mandate.server.raft.group;

import io.mandate.raft.Entry;
import io.mandate.raft.HardState;
import io.mandate.raft.Position;
import io.mandate.raft.RaftCore;
import io.mandate.raft.Ready;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.codec.LogEntries;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.snapshot.GroupSnapshots;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One group's part of the node's log: it turns what the core wants to be durable into changes of the log, and reads the
 * entries that the core no longer has in memory. Runs on the node's loop, except for {@link #open}, which is called
 * before the group starts, and for the reads of {@link #readFor}. Beside its entries, the log keeps a <em>note</em> for
 * the group: its hard state, the last entry that all members have acknowledged, and the committed index.
 */
final class GroupLog {
    /** Entries read at once for a member that is far behind. */
    private static final int READ_ENTRIES_MAX = 1_000;

    /**
     * The delay before the core may ask again for an entry that was found damaged. Meanwhile a snapshot is saved, which
     * the lagging member gets instead.
     */
    private static final long HEALING_NANOS = 200_000_000;

    /**
     * The minimum interval between notes that are written only to update the committed index. Without it, a note would
     * enlarge every batch.
     */
    private static final long COMMIT_NOTE_NANOS = 100_000_000;

    private final GroupContext context;
    private final int group;
    private final GroupSnapshots snapshots;

    /** Null until the group starts. */
    private volatile @Nullable SegmentLog log;

    /** The index of the last entry that was added to a batch, whether or not that batch is on disk yet. */
    private long writtenIndex;

    /** The last hard state that was added to a batch, or else the one on the disk. */
    private HardState hardState = HardState.FIRST;

    /** The last entry that all members have acknowledged, as recorded in the latest note. */
    private Position acknowledgedByAll = Position.ZERO;

    /**
     * The committed index in the latest note, which never exceeds what is on disk. {@link #notedNanos} is when that
     * note was made.
     */
    private long committedIndex;

    private long notedNanos;

    /** The position of {@link #writtenIndex}, once this process has written something. */
    private Position written = Position.ZERO;

    GroupLog(GroupContext context, GroupSnapshots snapshots) {
        this.context = context;
        this.group = context.group();
        this.snapshots = snapshots;
    }

    /**
     * Prepares the log to continue from the latest snapshot, and returns the entries after that snapshot. A log that
     * does not fit the snapshot is emptied.
     *
     * @param last the last entry of that snapshot
     * @throws DamagedLogException if there is a gap between the snapshot and the log's first entry
     */
    Iterable<Entry> open(SegmentLog opened, Position last) {
        if (!LogEntries.continues(opened, group, last, context.options().dataDirectory())) {
            opened.write(new LogBatch().reset(group, last.index() + 1));
        }
        writtenIndex = opened.lastIndex(group);
        byte[] note = opened.note(group);
        hardState = EntryCodec.readHardState(note);
        acknowledgedByAll = EntryCodec.readAcknowledgedByAll(note);
        committedIndex = EntryCodec.readCommittedIndex(note);
        notedNanos = context.loop().nanoTime();
        log = opened;
        return () -> new LogEntries(opened, group, last.index() + 1);
    }

    private SegmentLog log() {
        return Objects.requireNonNull(log, "the log is not open");
    }

    /** The last entry that the log has; 0 until the group starts. Any thread may ask. */
    long lastIndex() {
        SegmentLog opened = log;
        return opened == null ? 0 : opened.lastIndex(group);
    }

    /** The latest hard state: the term, the vote, and the entries that the disk may have lost. */
    HardState hardState() {
        return hardState;
    }

    Position acknowledgedByAll() {
        return acknowledgedByAll;
    }

    long committedIndex() {
        return committedIndex;
    }

    /** Adds to a batch what {@code ready} wants on the disk, and what the core knows to be committed. */
    void addTo(LogBatch batch, Ready ready, RaftCore core) {
        ready.restored().ifPresent(snapshot -> {
            snapshots.install(snapshot);
            written = snapshot.last();
            writtenIndex = written.index();
            batch.reset(group, writtenIndex + 1);
        });
        if (ready.hardState().isPresent() || !ready.entries().isEmpty()) {
            note(batch, ready, core);
        }
        snapshots.shorten(batch);
        if (!ready.entries().isEmpty()) {
            long firstIndex = ready.entries().get(0).index();
            if (firstIndex <= writtenIndex) {
                batch.truncateSuffix(group, firstIndex - 1);
            }
            batch.append(
                    group,
                    firstIndex,
                    ready.entries().stream().map(EntryCodec::write).toList());
            written = ready.entries().getLast().position();
            writtenIndex = written.index();
        }
        if (ready.needsDisk()) {
            noteWhatMayBeLost(batch);
        }
    }

    /**
     * Adds the group's note to the batch if it is due. The committed index and the entry that all have acknowledged are
     * not worth an fsync of their own, so the note is written only along with other changes.
     */
    private void note(LogBatch batch, Ready ready, RaftCore core) {
        Position acknowledged = core.acknowledgedByAll();
        boolean advanced = acknowledged.index() > acknowledgedByAll.index();
        long nowNanos = context.loop().nanoTime();
        if (advanced || ready.hardState().isPresent() || nowNanos - notedNanos >= COMMIT_NOTE_NANOS) {
            notedNanos = nowNanos;
            hardState = ready.hardState().orElse(hardState);
            acknowledgedByAll = advanced ? acknowledged : acknowledgedByAll;
            committedIndex = core.keptIndex();
            batch.note(group, EntryCodec.writeNote(hardState, acknowledgedByAll, committedIndex));
        }
    }

    private void noteWhatMayBeLost(LogBatch batch) {
        batch.noteIfLost(group, EntryCodec.writeNote(hardState.ifLost(written), acknowledgedByAll, committedIndex));
    }

    /** Reads entries in the background, for a member that is far behind. */
    void readFor(RaftCore core, Ready.LogRead read, LongSupplier appliedIndex) {
        context.background().execute(() -> {
            try {
                List<Entry> entries = read(read);
                context.loop().execute(() -> core.read(read, entries));
            } catch (DamagedFileException | UncheckedIOException damaged) {
                context.loop().execute(() -> replaceBySnapshot(core, read, appliedIndex.getAsLong(), damaged));
            } catch (RuntimeException failed) {
                context.loop().execute(() -> {
                    throw failed;
                });
            }
        });
    }

    /**
     * Handles a damaged entry that a lagging member needs. If this node has applied the entry, it saves a snapshot,
     * which the member gets instead. Otherwise this node cannot go on, so it fails, and the other members elect a
     * leader.
     */
    private void replaceBySnapshot(RaftCore core, Ready.LogRead read, long appliedIndex, RuntimeException damaged) {
        if (read.firstIndex() > appliedIndex) {
            throw damaged;
        }
        if (!snapshots.isHealing()) {
            snapshots.damage().report(damaged);
            snapshots.dropLog();
        }
        LoopTasks loop = context.loop();
        loop.schedule(() -> loop.execute(() -> core.read(read, List.of())), HEALING_NANOS);
    }

    /**
     * Reads the requested entries from disk, and stops before the first unreadable one. Throws only if the very first
     * entry is unreadable.
     */
    private List<Entry> read(Ready.LogRead read) {
        List<Entry> entries = new ArrayList<>();
        int bytes = 0;
        for (long index = read.firstIndex(); bytes < read.bytesMax() && entries.size() < READ_ENTRIES_MAX; index++) {
            Optional<byte[]> entry;
            try {
                entry = log().read(group, index);
            } catch (DamagedFileException | UncheckedIOException damaged) {
                if (entries.isEmpty()) {
                    throw damaged;
                }
                break;
            }
            if (entry.isEmpty()) {
                break;
            }
            bytes += entry.get().length;
            entries.add(EntryCodec.read(index, entry.get()));
        }
        return entries;
    }

    /**
     * Returns the committed entries from {@code index} on if the core has them in memory. Otherwise it reads only the
     * entry at {@code index} from disk.
     */
    List<Entry> committed(RaftCore core, long index) {
        List<Entry> inMemory = core.committed(index);
        if (!inMemory.isEmpty()) {
            return inMemory;
        }
        byte[] entry = log().read(group, index)
                .orElseThrow(() -> new AssertionError("group " + group + " lacks the committed entry " + index));
        return List.of(EntryCodec.read(index, entry));
    }
}
