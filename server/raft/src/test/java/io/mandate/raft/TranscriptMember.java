package io.mandate.raft;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A member of a transcript: the core, and a disk that writes at once. */
final class TranscriptMember {
    private static final RaftOptions OPTIONS = RaftOptions.of(1_000_000_000, 100_000_000, 0);

    private final long id;
    private final TranscriptGroup group;
    private final TreeMap<Long, Entry> log = new TreeMap<>();
    private Snapshot start = Snapshot.initial(Configuration.EMPTY);
    private HardState hardState = HardState.FIRST;
    private @Nullable RaftCore core;
    private boolean cutOff;
    private long committedIndex;
    private long ledTerm;

    TranscriptMember(long id, TranscriptGroup group) {
        this.id = id;
        this.group = group;
    }

    long id() {
        return id;
    }

    boolean isCutOff() {
        return cutOff;
    }

    void cutOff(boolean isCutOff) {
        cutOff = isCutOff;
    }

    void start(Configuration initial) {
        start = Snapshot.initial(initial);
        begin();
    }

    void restart() {
        begin();
        group.tell(
                id,
                "has term " + hardState.term() + ", vote " + hardState.vote() + ", entries ["
                        + text(List.copyOf(log.values())) + "]");
    }

    private void begin() {
        committedIndex = start.last().index();
        core = new RaftCore(OPTIONS, id, hardState, start, log.values(), new SplittableRandom(id), group.nowNanos());
    }

    void die() {
        core = null;
    }

    /** Its disk is replaced by a copy from before the first entry. */
    void loseLog() {
        log.clear();
    }

    /** Its last entry is unreadable, and the log's tail marker says what it was. */
    void loseLastEntry() {
        hardState = hardState.ifLost(
                Objects.requireNonNull(log.pollLastEntry()).getValue().position());
    }

    void receive(Message message) {
        if (!cutOff) {
            act(running -> running.receive(message));
        }
    }

    void act(Consumer<RaftCore> action) {
        RaftCore running = core;
        if (running != null) {
            running.advanceTo(group.nowNanos());
            action.accept(running);
        }
    }

    /** Does what the core says, until it says nothing more. */
    void iterate() {
        act(running -> {
            for (Optional<Ready> ready = running.ready(); ready.isPresent(); ready = running.ready()) {
                handle(running, ready.get());
            }
        });
    }

    private void handle(RaftCore running, Ready ready) {
        if (running.leader() == id && running.term() != ledTerm) {
            ledTerm = running.term();
            group.tell(id, "LEADS in term " + ledTerm);
        }
        ready.messages().forEach(group::send);
        write(ready);
        ready.durableMessages().forEach(group::send);
        running.persisted(ready.number());
        List<Entry> committed = running.committed(committedIndex + 1);
        if (!committed.isEmpty()) {
            group.tell(id, "commits " + text(committed));
            committedIndex = ready.committedIndex();
        }
        ready.reads().ifPresent(reads -> group.tell(id, "may read at " + reads.index()));
        for (Ready.SnapshotRequest request : ready.snapshotRequests()) {
            Snapshot snapshot = new Snapshot(
                    start.last(), running.configurationAt(start.last().index()));
            group.send(new Message.SnapshotReceived(id, request.member(), request.term(), snapshot));
            running.snapshotSent(request.member());
        }
    }

    private void write(Ready ready) {
        ready.restored().ifPresent(snapshot -> {
            group.tell(id, "restores a snapshot up to " + snapshot.last());
            start = snapshot;
            committedIndex = snapshot.last().index();
            log.clear();
        });
        ready.hardState().ifPresent(changed -> {
            String vote = changed.vote() == 0 ? "" : ", vote " + changed.vote();
            String possiblyLost = changed.isRecovering() ? ", recovering" : ", possibly lost " + changed.possiblyLost();
            group.tell(
                    id, "writes term " + changed.term() + vote + (changed.isPossiblyTruncated() ? possiblyLost : ""));
            hardState = changed;
        });
        if (!ready.entries().isEmpty()) {
            group.tell(id, "writes " + text(ready.entries()));
            log.tailMap(ready.entries().get(0).index(), true).clear();
            ready.entries().forEach(entry -> log.put(entry.index(), entry));
        }
    }

    private static String text(List<Entry> entries) {
        return entries.stream().map(Entry::toString).collect(Collectors.joining(", "));
    }

    void compact() {
        act(running -> {
            Entry last = log.get(committedIndex);
            if (last != null) {
                start = new Snapshot(last.position(), running.configurationAt(committedIndex));
                log.headMap(committedIndex, true).clear();
                running.compact(committedIndex);
            }
        });
    }
}
