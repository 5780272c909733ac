package io.mandate.server.raft.snapshot;

import io.mandate.raft.Position;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.FoundDamage;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.codec.LogEntries;
import io.mandate.server.raft.snapshot.SnapshotFiles.Loaded;
import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds and loads the snapshot from which a group starts, and checks it against the group's log.
 *
 * <p>If the latest snapshot is damaged, an older one is used only if the log has all entries from there up to the
 * damaged snapshot's index.
 */
public final class StartingSnapshot {
    private final SnapshotFiles files;
    private final SegmentLog log;
    private final int group;

    public StartingSnapshot(SnapshotFiles files, SegmentLog log) {
        this.files = files;
        this.log = log;
        this.group = files.owner().group();
    }

    /**
     * Loads the latest snapshot; if that is damaged, an older one from which the log leads to the same state.
     *
     * @param found is told of the damage in that case
     * @throws DamagedLogException if there is a snapshot, but none that will do
     */
    public Optional<Loaded> load(FoundDamage found) {
        List<Path> latestFirst = files.latestFirst();
        if (latestFirst.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(load(latestFirst.get(0)));
        } catch (DamagedFileException damaged) {
            if (latestFirst.size() == 1 || !logCovers(latestFirst.get(1), latestFirst.get(0))) {
                throw damaged;
            }
            Loaded older = load(latestFirst.get(1));
            if (!logContinues(older.stored())) {
                throw damaged;
            }
            found.report(damaged);
            return Optional.of(older);
        }
    }

    private boolean logCovers(Path older, Path damaged) {
        return log.firstIndex(group) <= SnapshotFiles.indexOf(older) + 1
                && log.lastIndex(group) >= SnapshotFiles.indexOf(damaged);
    }

    private Loaded load(Path file) {
        Loaded loaded = files.load(file);
        if (loaded.stored().origin() == Origin.FORMAT_5) {
            UncheckedHeader.requireFitsKeyspace(loaded.stored(), loaded.content());
            UncheckedHeader.requireFitsLog(loaded.stored(), loaded.content(), log, group);
        }
        return loaded;
    }

    /**
     * Throws if the log ends before a snapshot that this node has saved itself. A node applies only entries that are on
     * its disk, so such a log has lost its end, perhaps with acknowledged entries after the snapshot. The check is
     * skipped if the hard state already records a possible loss, because that case needs no repair.
     */
    void requireLogReaches(StoredSnapshot stored) {
        boolean knowsOfLoss = EntryCodec.readHardState(log.note(group)).isPossiblyTruncated();
        if (stored.origin() == Origin.SAVED && !knowsOfLoss && !logContinues(stored)) {
            throw new DamagedLogException("the log of group " + group + " lacks entry "
                    + stored.snapshot().last() + ", with which this node saved " + stored.file()
                    + ": the log is older than the snapshot");
        }
    }

    private boolean logContinues(StoredSnapshot stored) {
        Position last = stored.snapshot().last();
        return LogEntries.continues(log, group, last, files.dataDirectory());
    }
}
