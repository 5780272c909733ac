package io.mandate.server.raft.host;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.raft.Entry;
import io.mandate.raft.HardState;
import io.mandate.raft.Position;
import io.mandate.server.log.SalvagedLog;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.proposal.RequestBatch;
import io.mandate.server.raft.snapshot.SalvagedSnapshot;
import io.mandate.server.raft.snapshot.SnapshotFiles;
import io.mandate.server.raft.snapshot.StoredSnapshot.Origin;
import java.io.IOException;
import java.util.Optional;

/**
 * Rebuilds one group's keyspace from a possibly damaged data directory, for {@code --force-new-cluster}. It starts from
 * the latest readable snapshot, and applies the log up to the first gap.
 *
 * <p>Entries after a gap are not applied, because their transactions would see another state than they did originally.
 * They are only scanned for raised revisions, which the new cluster must exceed, and for the version of the users,
 * which shows whether changes to authentication were lost.
 */
final class GroupSalvage {
    private final SalvagedLog log;
    private final int group;
    private final int groups;
    private final Keyspace keyspace;

    /** The last entry that the keyspace has. */
    private Position last;

    /** The last entry that the node is known to have had. */
    private long lastKnown;

    /** Whether the log ends before a snapshot that the node has saved itself, and so has lost its end. */
    private final boolean logIsOlder;

    private long lead;
    private long authVersion;

    GroupSalvage(SalvagedLog log, SalvagedSnapshot snapshot, int group, int groups) throws IOException {
        this.log = log;
        this.group = group;
        this.groups = groups;
        SnapshotFiles.Loaded loaded = snapshot.loaded();
        this.keyspace = loaded == null ? new Keyspace(KeyspaceLimits.DEFAULT) : loaded.content();
        this.last = loaded == null ? Position.ZERO : loaded.stored().snapshot().last();
        this.lastKnown = snapshot.lastIndex();
        this.logIsOlder =
                loaded != null && loaded.stored().origin() == Origin.SAVED && log.lastIndex(group) < last.index();
        // Replays the log unless it contradicts the snapshot. It does so if a leader's snapshot replaced the log just
        // before the node stopped.
        if (entry(last.index()).filter(same -> same.term() != last.term()).isEmpty()) {
            lastKnown = Math.max(lastKnown, log.lastIndex(group));
            replay();
            readBeyondTheGap();
        }
        lead = Math.max(lead, HighWaterMarks.leadOf(keyspace));
        authVersion = Math.max(authVersion, Math.max(keyspace.auth().version(), keyspace.authFence()));
    }

    private Optional<Entry> entry(long index) throws IOException {
        return log.entry(group, index).map(bytes -> EntryCodec.read(index, bytes));
    }

    /**
     * Applies all entries up to the first gap, committed or not, because the node cannot know which of the last ones
     * were acknowledged.
     */
    private void replay() throws IOException {
        boolean damaged = !log.damage().isEmpty();
        for (Optional<Entry> next = entry(last.index() + 1); next.isPresent(); next = entry(last.index() + 1)) {
            Entry entry = next.get();
            if (damaged && !canFollow(entry)) {
                return;
            }
            if (entry.content() instanceof RequestBatch batch) {
                batch.requests()
                        .forEach(request -> keyspace.apply(entry.index(), entry.term(), request, batch.rules(0)));
                trim();
            }
            last = entry.position();
        }
    }

    /**
     * Whether an entry can directly follow the last applied one. A term never begins with a batch of requests; if it
     * seems to, the entries before it were overwritten by records that are now unreadable.
     */
    private boolean canFollow(Entry entry) {
        return entry.content() instanceof RequestBatch ? entry.term() == last.term() : entry.term() >= last.term();
    }

    /** Frees compacted history during the replay, because the writes in a log can add up to many times the quota. */
    private void trim() {
        for (boolean more = true; more; ) {
            more = keyspace.trim(Integer.MAX_VALUE);
        }
        MemoryBudget.ofThisJvm().requireRoomFor(keyspace.sizeBytes(), groups);
    }

    private void readBeyondTheGap() throws IOException {
        for (long index = log.firstReadable(group, last.index() + 1);
                index != 0;
                index = log.firstReadable(group, index + 1)) {
            if (entry(index).map(Entry::content).orElse(null) instanceof RequestBatch batch) {
                batch.requests().forEach(this::learnFrom);
            }
        }
    }

    private void learnFrom(Request lost) {
        authVersion = Math.max(authVersion, lost.authVersion());
        switch (lost.command()) {
            case Command.AuthFence fence -> authVersion = Math.max(authVersion, fence.authVersion());
            case AuthChange change
            when change.kind() == AuthChange.Kind.ENABLE ->
                authVersion = Math.max(authVersion, keyspace.auth().version()) | 1;
            case Command.RaiseRevision raise -> {
                RevisionClock raised = RevisionClock.INITIAL.above(raise.above(), raise.nowMicros(), raise.nowMicros());
                lead = Math.max(lead, raised.lead());
            }
            default -> {}
        }
    }

    Keyspace keyspace() {
        return keyspace;
    }

    long lastIndex() {
        return last.index();
    }

    /** Whether the node is known to have had later entries. */
    boolean endsAtAGap() {
        return lastKnown > last.index();
    }

    /** The largest lead (the offset of the {@code RevisionClock}) found in the readable snapshot and entries. */
    long lead() {
        return lead;
    }

    /** The highest version of the users and roles found in the readable snapshot and entries. */
    long authVersion() {
        return authVersion;
    }

    /** Describes the entries that are lost or possibly lost, for the operator; empty if there are none. */
    Optional<String> loss() {
        HardState hardState = EntryCodec.readHardState(log.note(group));
        boolean possiblyTruncated =
                !hardState.isRecovering() && hardState.possiblyLost().index() > Math.max(last.index(), lastKnown);
        boolean mayLackMore = !log.damage().isEmpty() || logIsOlder || hardState.isRecovering();
        String known = "entries " + (last.index() + 1) + " to " + lastKnown;
        String perhaps = "perhaps entries " + (Math.max(last.index(), lastKnown) + 1)
                + (possiblyTruncated && !mayLackMore
                        ? " to " + hardState.possiblyLost().index()
                        : " and later");
        if (possiblyTruncated || mayLackMore || Math.max(last.index(), lastKnown) == 0) {
            return Optional.of(endsAtAGap() ? known + ", and " + perhaps : perhaps);
        }
        return endsAtAGap() ? Optional.of(known) : Optional.empty();
    }
}
