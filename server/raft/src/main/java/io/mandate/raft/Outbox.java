package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

import io.mandate.raft.Ready.LogRead;
import io.mandate.raft.Ready.ReadsReady;
import io.mandate.raft.Ready.SnapshotRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Collects the output of {@link RaftCore}, such as messages and state to persist, until the caller takes it as the next
 * {@link Ready}. Each Ready gets a number, by which the caller later reports what has become durable.
 */
final class Outbox {
    private final RaftLog log;

    /** The number of the last {@link Ready}. */
    private long number;

    /** The number of the last {@link Ready} that has a new hard state. */
    private long hardStateNumber;

    private long persistedNumber;
    private long handedCommittedIndex;
    private List<Message> messages = new ArrayList<>();
    private List<Message> durableMessages = new ArrayList<>();
    private List<LogRead> logReads = new ArrayList<>();
    private List<SnapshotRequest> snapshotRequests = new ArrayList<>();
    private @Nullable HardState hardState;
    private @Nullable Snapshot restored;
    private @Nullable ReadsReady readsReady;

    Outbox(RaftLog log) {
        this.log = log;
        this.handedCommittedIndex = log.committedIndex();
    }

    /** Sends a message as soon as this member's term and vote are durable: at once, unless they have just changed. */
    void send(Message message) {
        (isHardStateDurable() ? messages : durableMessages).add(message);
    }

    boolean isHardStateDurable() {
        return hardState == null && persistedNumber >= hardStateNumber;
    }

    /** Sends a message once everything that was collected so far, including entries, is durable. */
    void sendWhenDurable(Message message) {
        durableMessages.add(message);
    }

    /**
     * Drops the messages that wait for the disk, because the term has changed. The new term's leader may replace the
     * entries that they acknowledge before those are ever written.
     */
    void termEnded() {
        durableMessages.clear();
    }

    void store(HardState changed) {
        hardState = changed;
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

    /** Returns everything that was collected since the last call, or empty if there is nothing. */
    Optional<Ready> take() {
        boolean changed = restored != null
                || hardState != null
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
        if (hardState != null) {
            hardStateNumber = number;
        }
        Ready ready = new Ready(
                number,
                messages,
                Optional.ofNullable(restored),
                Optional.ofNullable(hardState),
                log.handEntries(number),
                durableMessages,
                log.committedIndex(),
                Optional.ofNullable(readsReady),
                logReads,
                snapshotRequests);
        handedCommittedIndex = log.committedIndex();
        hardState = null;
        restored = null;
        readsReady = null;
        messages = new ArrayList<>();
        durableMessages = new ArrayList<>();
        logReads = new ArrayList<>();
        snapshotRequests = new ArrayList<>();
        return ready;
    }
}
