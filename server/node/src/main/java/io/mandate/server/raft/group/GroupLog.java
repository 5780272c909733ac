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
 * entries that the core no longer has in memory. Runs on the node's loop, except for {@link #open}, which precedes
 * that, and for the reads of {@link #readFor}.
 */
final class GroupLog {
    /** Entries read at once for a member that is far behind. */
    private static final int READ_ENTRIES_MAX = 1_000;

    /** How long a member waits for a snapshot in place of a damaged entry, before the core asks for the entry again. */
    private static final long HEALING_NANOS = 200_000_000;

    /** How often the note is written only for its committed index, which would otherwise enlarge each batch. */
    private static final long COMMIT_NOTE_NANOS = 100_000_000;

    private final GroupContext context;
    private final int group;
    private final GroupSnapshots snapshots;

    /** Null until the group starts. */
    private volatile @Nullable SegmentLog log;

    /** The last entry that was added to a batch, whether that is on the disk yet or not. */
    private long writtenIndex;

    /** The last hard state that was added to a batch, or else the one on the disk. */
    private HardState hardState = HardState.FIRST;

    /** The latest entry of which the note says that all members have acknowledged it. */
    private Position acknowledgedByAll = Position.ZERO;

    /** The last entry on the disk of which the note says that it is committed, and when that note was made. */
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
     * Makes the log go on after the latest snapshot, and returns the entries that follow it.
     *
     * @param last the last entry of that snapshot
     * @throws DamagedLogException if the log begins later
     */
    Iterable<Entry> open(SegmentLog opened, Position last) {
        if (!LogEntries.continues(
                opened, group, last, context.versions(), context.options().dataDirectory())) {
            opened.write(new LogBatch().reset(group, last.index() + 1));
        }
        writtenIndex = opened.lastIndex(group);
        byte[] note = opened.note(group);
        hardState = EntryCodec.readHardState(note);
        acknowledgedByAll = EntryCodec.readAcknowledgedByAll(note);
        committedIndex = EntryCodec.readCommittedIndex(note);
        notedNanos = context.loop().nanoTime();
        log = opened;
        return () -> new LogEntries(opened, group, last.index() + 1, context.versions());
    }

    private SegmentLog log() {
        return Objects.requireNonNull(log, "the log is not open");
    }

    /** The last entry that the log has; 0 until the group starts. Any thread may ask. */
    long lastIndex() {
        SegmentLog opened = log;
        return opened == null ? 0 : opened.lastIndex(group);
    }

    /** The latest term and vote, with what the disk may have lost. */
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
            written = ready.entries().get(ready.entries().size() - 1).position();
            writtenIndex = written.index();
        }
        if (ready.needsDisk()) {
            noteWhatMayBeLost(batch);
        }
    }

    /** What is committed, and what all have acknowledged, is not worth an fsync, so it only joins other changes. */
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
     * An entry that has been applied is not needed: the member gets a snapshot that contains it. Without any other the
     * node cannot go on, so it ends, and the other members elect a leader.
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

    /** Throws only if the first entry cannot be read; otherwise the entries end before the one that cannot. */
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
            entries.add(EntryCodec.read(index, entry.get(), context.versions()));
        }
        return entries;
    }

    /** The committed entries from {@code index} on that the core has in memory, or else that one from the disk. */
    List<Entry> committed(RaftCore core, long index) {
        List<Entry> inMemory = core.committed(index);
        if (!inMemory.isEmpty()) {
            return inMemory;
        }
        byte[] entry = log().read(group, index)
                .orElseThrow(() -> new AssertionError("group " + group + " lacks the committed entry " + index));
        return List.of(EntryCodec.read(index, entry, context.versions()));
    }
}
