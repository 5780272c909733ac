package io.mandate.verify.simulation.store;

import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.raft.Position;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.raft.ReplicaStatus;
import io.mandate.server.raft.StateMachineListener;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.verify.simulation.timeline.Timeline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sees what the replicas of a group have in their logs and apply, and finds what must not happen: the guarantees of the
 * Raft thesis, figure 3.2.
 */
final class GroupChecker {
    /** Notified of each new leader, before it is judged. */
    interface ElectionObserver {
        void elected(int group, long term, Machine leader);
    }

    /** A machine whose node leads since then. */
    record Leadership(Machine machine, long sinceNanos) {}

    /** Notified of each lease that ends, by the leader that has ended it. */
    interface LeaseObserver {
        void ended(long leaseId, @Nullable Leadership leader);
    }

    /** @param term the latest that the replica knew which applied it first: it was committed in that one or before */
    private record Committed(Content entry, long term) {}

    /** An entry of the log: its first bytes are its Raft term. */
    private static final class Content {
        private final byte[] bytes;

        Content(byte[] bytes) {
            this.bytes = bytes;
        }

        long term() {
            return ByteBuffer.wrap(bytes).getLong();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Content content && Arrays.equals(bytes, content.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }

        @Override
        public String toString() {
            return "an entry of term " + term() + " and " + bytes.length + " bytes";
        }
    }

    private static final class Reign {
        final long fromNanos;
        long untilNanos;

        Reign(long fromNanos) {
            this.fromNanos = fromNanos;
        }
    }

    /** After every so many entries, the contents of the replicas are compared. */
    private static final long COMPARED_ENTRIES = 16;

    private static final long NOT_RECOVERED = Long.MAX_VALUE;

    private final Timeline timeline;
    private final int group;
    private final Map<Long, Long> leaders = new HashMap<>();

    /** By term, from when the node knew that it leads. */
    private final Map<Long, Leadership> leaderships = new HashMap<>();

    /** By term, the first and the last time at which a node was seen to hold that it leads. */
    private final Map<Long, Reign> reigns = new HashMap<>();

    /** Of the whole content after an entry, by its index. */
    private final Map<Long, Long> hashes = new HashMap<>();

    /** From index 1 on. */
    private final List<Committed> committed = new ArrayList<>();

    /** The events from {@link #firstRevision} on, one for each revision. */
    private final List<Event> history = new ArrayList<>();

    private final boolean keepsHistory;
    private long firstRevision;
    private long highestIndex;
    private long highestTerm;
    private int snapshots;
    private LeaseObserver leases = (leaseId, leader) -> {};
    private ElectionObserver elections = (number, term, leader) -> {};
    private boolean judged = true;

    /**
     * Creates the checker of a group.
     *
     * @param keepsHistory false for a group with large requests, which have many events at one revision
     * @param restored whether the group is from a backup
     */
    GroupChecker(Timeline timeline, int group, boolean keepsHistory, boolean restored) {
        this.timeline = timeline;
        this.group = group;
        this.keepsHistory = keepsHistory;
        this.firstRevision = restored ? NOT_RECOVERED : 2;
        if (restored) {
            committed.add(new Committed(new Content(new byte[Long.BYTES]), 0)); // no log has the restored entry
        }
    }

    boolean keepsHistory() {
        return keepsHistory;
    }

    boolean hasRecovered() {
        return firstRevision != NOT_RECOVERED;
    }

    /** The revision of the first write of a client. */
    long firstRevision() {
        return firstRevision;
    }

    long nextRevision() {
        return firstRevision + history.size();
    }

    /** The last index that any log has had. */
    long highestIndex() {
        return highestIndex;
    }

    /** The latest term that any replica has seen. */
    long highestTerm() {
        return highestTerm;
    }

    void observeLeases(LeaseObserver observer) {
        leases = observer;
    }

    void observeElections(ElectionObserver observer) {
        elections = observer;
    }

    /** Whether a term from the first to the last of these has had a leader. */
    boolean hadLeaderIn(long firstTerm, long lastTerm) {
        return leaders.keySet().stream().anyMatch(term -> term >= firstTerm && term <= lastTerm);
    }

    /** For how long nodes have held that they lead, since then. Two that did so at once count twice. */
    long ledNanos(long sinceNanos) {
        return reigns.values().stream()
                .mapToLong(reign -> Math.max(0, reign.untilNanos - Math.max(sinceNanos, reign.fromNanos)))
                .sum();
    }

    /** The last entry of a log, which may be in its snapshot. */
    Position lastIn(SegmentLog log) {
        long index = log.lastIndex(group);
        Content last = log.read(group, index)
                .map(Content::new)
                .orElseGet(() -> index == 0 || index > committed.size()
                        ? new Content(new byte[Long.BYTES])
                        : committed.get((int) index - 1).entry());
        return new Position(index, last.term());
    }

    /** Up to which a log, with its snapshot, has the committed entries. */
    long committedIn(SegmentLog log) {
        int index = (int) Math.min(log.lastIndex(group), committed.size());
        while (index >= log.firstIndex(group)
                && !Arrays.equals(
                        committed.get(index - 1).entry().bytes,
                        log.read(group, index).orElse(null))) {
            index--;
        }
        return index;
    }

    /**
     * No disk has a later term or more of the committed entries, so both may be given out again. Returns whether a
     * committed entry is gone.
     */
    boolean forgetAfter(long term, long committedIndex) {
        leaders.keySet().removeIf(led -> led > term);
        if (committedIndex == committed.size()) {
            return false;
        }
        committed.subList((int) committedIndex, committed.size()).clear();
        committed.replaceAll(kept -> new Committed(kept.entry(), Math.min(kept.term(), term)));
        hashes.keySet().removeIf(index -> index > committedIndex);
        judged = false;
        return true;
    }

    /** Whether what clients see is judged. After committed entries are gone, only the replicas are. */
    boolean isJudged() {
        return judged;
    }

    /** What was applied, from {@link #firstRevision} on. */
    List<Event> history() {
        return history;
    }

    int terms() {
        return leaders.size();
    }

    /** How often a replica has got a leader's snapshot. */
    int snapshots() {
        return snapshots;
    }

    private void violated(String invariant, String what) {
        timeline.violated(invariant, "group " + group + ": " + what);
    }

    /** Begins to watch a replica that has just been created. */
    View view(Machine machine, RaftReplica replica) {
        View view = new View(machine, replica);
        replica.addListener(view);
        return view;
    }

    /** What one replica shows. */
    final class View implements StateMachineListener {
        private final Machine machine;
        private final RaftReplica replica;
        private @Nullable SegmentLog log;
        private long appliedIndex;
        private long ledTerm;
        private long ledIndex;
        private Reign reign = new Reign(0);

        private View(Machine machine, RaftReplica replica) {
            this.machine = machine;
            this.replica = replica;
        }

        void opened(SegmentLog opened) {
            log = opened;
        }

        @Nullable
        SegmentLog log() {
            return log;
        }

        /** Compares the whole content with that of others which have applied as much (S4). */
        void compareContent() {
            if (replica.keyspace().isReleased()) {
                return;
            }
            try (KeyspaceSnapshot snapshot = replica.keyspace().capture()) {
                long hash = snapshot.contentHash();
                Long other = hashes.putIfAbsent(snapshot.appliedIndex(), hash);
                if (other != null && other != hash) {
                    violated("S4", machine + " differs from another one after entry " + snapshot.appliedIndex());
                }
            }
        }

        @Override
        public void restored() {
            snapshots++;
            if (!hasRecovered() && !replica.keyspace().isRestoring()) {
                firstRevision = replica.keyspace().revision() + 1;
            }
        }

        @Override
        public void leadershipGained(long term) {
            leaderships.put(term, new Leadership(machine, timeline.nowNanos()));
        }

        @Override
        public void applied(long term, List<Applied> batch) {
            if (!keepsHistory) {
                return;
            }
            // Listeners are also told in the middle of an entry, which the status does not count as applied yet.
            long index = replica.keyspace().appliedIndex();
            if (index % COMPARED_ENTRIES == 0 && index <= replica.status().appliedIndex()) {
                compareContent();
            }
            for (Applied applied : judged ? batch : List.<Applied>of()) {
                applied.events().forEach(this::applied);
                for (Applied.LeaseChange change : applied.leaseChanges()) {
                    if (change instanceof Applied.LeaseEnded) {
                        leases.ended(change.leaseId(), leaderships.get(term));
                    }
                }
            }
        }

        private void applied(Event event) {
            if (event.revision() < firstRevision) {
                return; // the recovery has ended a lease of the lost store
            }
            int place = Math.toIntExact(event.revision() - firstRevision);
            if (place == history.size()) {
                history.add(event);
            } else if (place > history.size() || !isSame(event, history.get(place))) {
                violated(
                        "State Machine Safety",
                        machine + " applied " + event + ", the others have "
                                + (place < history.size() ? history.get(place) : "nothing at that revision"));
            }
        }

        /** Without what was before: that may be compacted by now. */
        private static boolean isSame(Event one, Event other) {
            return one.type() == other.type() && one.keyValue().equals(other.keyValue());
        }

        /** Looks at the log after something has happened to the replica. */
        void inspect() {
            SegmentLog opened = log;
            if (opened != null) {
                ReplicaStatus status = replica.status();
                highestTerm = Math.max(highestTerm, status.term());
                highestIndex = Math.max(highestIndex, opened.lastIndex(group));
                if (status.isLeader()) {
                    inspectLeader(opened, status.term());
                }
                inspectApplied(opened, status);
            }
        }

        private @Nullable Content entry(SegmentLog opened, long index) {
            return machine.disk()
                    .asWritten(() -> opened.read(group, index))
                    .map(Content::new)
                    .orElse(null);
        }

        private void inspectLeader(SegmentLog opened, long term) {
            if (term != ledTerm) {
                ledTerm = term;
                reign = new Reign(timeline.nowNanos());
                reigns.put(term, reign);
                elections.elected(group, term, machine);
                elected(opened, term);
            } else if (opened.lastIndex(group) < ledIndex) {
                violated(
                        "Leader Append-Only",
                        machine + " leads and removes entries after " + opened.lastIndex(group) + " of " + ledIndex);
            }
            ledIndex = opened.lastIndex(group);
            reign.untilNanos = timeline.nowNanos();
        }

        private void elected(SegmentLog opened, long term) {
            Long other = leaders.putIfAbsent(term, machine.id());
            if (other != null && other != machine.id()) {
                violated("Election Safety", "nodes " + other + " and " + machine.id() + " lead in term " + term);
            }
            int last = committed.size();
            while (last > 0 && committed.get(last - 1).term() >= term) {
                last--;
            }
            if (last >= opened.firstIndex(group)
                    && !committed.get(last - 1).entry().equals(entry(opened, last))) {
                violated(
                        "Leader Completeness",
                        "the leader of term " + term + " has " + entry(opened, last) + " at index " + last
                                + ", committed is " + committed.get(last - 1).entry());
            }
        }

        private void inspectApplied(SegmentLog opened, ReplicaStatus status) {
            if (status.appliedIndex() == appliedIndex) {
                return;
            }
            long from = Math.max(appliedIndex + 1, opened.firstIndex(group));
            for (long index = from; index <= status.appliedIndex(); index++) {
                Content entry = entry(opened, index);
                if (entry == null) {
                    break; // a snapshot has replaced it
                }
                if (index == committed.size() + 1) {
                    committed.add(new Committed(entry, status.term()));
                } else if (index > committed.size()
                        || !committed.get((int) index - 1).entry().equals(entry)) {
                    violated(
                            "State Machine Safety",
                            machine + " applied " + entry + " at index " + index + ", another one "
                                    + (index > committed.size() ? "nothing" : committed.get((int) index - 1)));
                }
            }
            appliedIndex = status.appliedIndex();
        }
    }
}
