package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

import io.mandate.raft.Ready.LogRead;
import io.mandate.raft.Ready.ReadsReady;
import io.mandate.raft.Ready.SnapshotRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects what the caller of {@link RaftCore} must do next, and numbers it, to know later what is durable. */
final class Outbox {
    private final RaftLog log;

    /** The number of the last {@link Ready}. */
    private long number;

    /** The number of the last {@link Ready} that has a new ballot. */
    private long ballotNumber;

    private long persistedNumber;
    private long handedCommittedIndex;
    private List<Message> messages = new ArrayList<>();
    private List<Message> durableMessages = new ArrayList<>();
    private List<LogRead> logReads = new ArrayList<>();
    private List<SnapshotRequest> snapshotRequests = new ArrayList<>();
    private @Nullable Ballot ballot;
    private @Nullable Snapshot restored;
    private @Nullable ReadsReady readsReady;

    Outbox(RaftLog log) {
        this.log = log;
        this.handedCommittedIndex = log.committedIndex();
    }

    /** Sends a message as soon as this member's term and vote are durable: at once, unless they have just changed. */
    void send(Message message) {
        (isBallotDurable() ? messages : durableMessages).add(message);
    }

    boolean isBallotDurable() {
        return ballot == null && persistedNumber >= ballotNumber;
    }

    /** Sends a message when all that this member has been given so far is durable. */
    void sendWhenDurable(Message message) {
        durableMessages.add(message);
    }

    /** Drops the messages that wait for the disk: in a later term, what they acknowledge may be replaced unwritten. */
    void termEnded() {
        durableMessages.clear();
    }

    void store(Ballot changed) {
        ballot = changed;
    }

    void restore(Snapshot snapshot) {
        restored = snapshot;
    }

    void answer(ReadsReady reads) {
        readsReady = reads;
    }

    void need(LogRead read) {
        logReads.add(read);
    }

    void need(SnapshotRequest snapshot) {
        snapshotRequests.add(snapshot);
    }

    /** See {@link RaftCore#persisted}. */
    void persisted(long persisted) {
        check(persisted <= number, "Ready %d is persisted, but the last one was %d", persisted, number);
        check(persisted >= persistedNumber, "Ready %d is persisted after Ready %d", persisted, persistedNumber);
        persistedNumber = persisted;
        log.persisted(persisted);
    }

    /** All that was collected since the last call, if anything. */
    Optional<Ready> take() {
        boolean changed = restored != null
                || ballot != null
                || readsReady != null
                || log.hasUnhandedEntries()
                || log.committedIndex() != handedCommittedIndex
                || !messages.isEmpty()
                || !durableMessages.isEmpty()
                || !logReads.isEmpty()
                || !snapshotRequests.isEmpty();
        return changed ? Optional.of(next()) : Optional.empty();
    }

    private Ready next() {
        check(
                log.committedIndex() >= handedCommittedIndex,
                "the committed index falls from %d to %d",
                handedCommittedIndex,
                log.committedIndex());
        number++;
        if (restored != null) {
            log.handSnapshot(number);
        }
        if (ballot != null) {
            ballotNumber = number;
        }
        Ready ready = new Ready(
                number,
                messages,
                Optional.ofNullable(restored),
                Optional.ofNullable(ballot),
                log.handEntries(number),
                durableMessages,
                log.committedIndex(),
                Optional.ofNullable(readsReady),
                logReads,
                snapshotRequests);
        handedCommittedIndex = log.committedIndex();
        ballot = null;
        restored = null;
        readsReady = null;
        messages = new ArrayList<>();
        durableMessages = new ArrayList<>();
        logReads = new ArrayList<>();
        snapshotRequests = new ArrayList<>();
        return ready;
    }
}
