package io.mandate.keyspace;

import io.mandate.keyspace.api.HashKv;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.index.Pins;
import io.mandate.keyspace.snapshot.ContentHash;
import io.mandate.keyspace.snapshot.KeyRecords;
import io.mandate.keyspace.state.Allowance;
import io.mandate.keyspace.state.Evaluation;
import io.mandate.keyspace.state.RangeCheck;
import io.mandate.keyspace.state.RangeScan;
import io.mandate.keyspace.state.State;
import io.mandate.keyspace.state.TxnBranches;
import org.jspecify.annotations.Nullable;

/**
 * Executes reads of the keyspace without locks, while the writer thread goes on applying commands.
 *
 * <p>A read uses the published revision and skips newer versions. The trimmer can remove versions that it needs only if
 * their revision is compacted meanwhile. The read detects this at its end, by {@link State#cutRevision()}, and starts
 * again at a newer revision. After {@value #OPTIMISTIC_READS_MAX} such attempts it pins its revision, so the trimmer
 * waits.
 */
final class Reader {
    private static final int OPTIMISTIC_READS_MAX = 3;

    private final State state;

    Reader(State state) {
        this.state = state;
    }

    Outcome range(TxnOperation.Range range, long answerBytesMax) {
        return read(answerBytesMax, snapshot -> {
            if (range.revision() > 0) {
                Reason reason = snapshot.check().refusalOf(range.revision());
                if (reason != null) {
                    return new Outcome.Refused(snapshot.revision, reason);
                }
            }
            return snapshot.range(range);
        });
    }

    Outcome txn(TxnOperation.Txn txn, long answerBytesMax) {
        return read(answerBytesMax, snapshot -> {
            TxnBranches branches = TxnBranches.of(txn, compare -> Evaluation.holds(state, compare, snapshot.revision));
            Reason reason = branches.firstRefusal(snapshot.check());
            return reason != null ? new Outcome.Refused(snapshot.revision, reason) : branches.execute(snapshot);
        });
    }

    HashKv hashKv(long requestedRevision) {
        while (true) {
            long compacted = state.compactedRevision();
            long latest = state.revision();
            long revision = requestedRevision <= 0 ? latest : requestedRevision;
            Reason reason = new RangeCheck(latest, compacted).refusalOf(revision);
            if (reason != null) {
                return new HashKv.Refused(reason);
            }
            try (Pins.Held pin = state.pin(compacted, Pin.Holder.HASH)) {
                if (state.cutRevision() <= pin.revision()) {
                    ContentHash hash = new ContentHash();
                    KeyRecords records = new KeyRecords(state, compacted, revision);
                    while (records.step(hash)) {
                        pin.requireNotRevoked();
                    }
                    pin.requireNotRevoked();
                    return new HashKv.Hashed(Long.hashCode(hash.value()), compacted, revision, latest);
                }
            }
        }
    }

    private Outcome read(long answerBytesMax, Attempt attempt) {
        for (int i = 0; i < OPTIMISTIC_READS_MAX; i++) {
            Snapshot snapshot = new Snapshot(state.compactedRevision(), state.revision(), answerBytesMax, null);
            Outcome outcome = attempt.at(snapshot);
            if (snapshot.isValid(outcome)) {
                return outcome;
            }
        }
        while (true) {
            long revision = state.revision();
            try (Pins.Held pin = state.pin(revision, Pin.Holder.READ)) {
                if (state.cutRevision() <= pin.revision()) {
                    Snapshot snapshot = new Snapshot(state.compactedRevision(), revision, answerBytesMax, pin);
                    Outcome outcome = attempt.at(snapshot);
                    if (snapshot.isValid(outcome)) {
                        return outcome;
                    }
                    pin.requireNotRevoked();
                }
            }
        }
    }

    private interface Attempt {
        Outcome at(Snapshot snapshot);
    }

    /**
     * One attempt to read at a fixed revision. It tracks the oldest revision that any of its ranges has read, to detect
     * afterwards whether the trimmer has interfered.
     */
    private final class Snapshot implements TxnBranches.Executor {
        private final long compactedRevision;
        private final long revision;
        private final Allowance allowance;
        private final Pins.@Nullable Held pin;
        private long oldestRead;

        Snapshot(long compactedRevision, long revision, long answerBytesMax, Pins.@Nullable Held pin) {
            this.pin = pin;
            this.allowance = Allowance.building(answerBytesMax);
            this.compactedRevision = compactedRevision;
            this.revision = revision;
            this.oldestRead = revision;
        }

        @Override
        public long revision() {
            return revision;
        }

        RangeCheck check() {
            return new RangeCheck(revision, compactedRevision);
        }

        /** Whether no version that determines {@code outcome} was removed during the read. */
        boolean isValid(Outcome outcome) {
            boolean hasRead = allowance.isExceeded() || !(outcome instanceof Outcome.Refused);
            return state.cutRevision() <= (hasRead ? oldestRead : revision);
        }

        @Override
        public Outcome range(TxnOperation.Range range) {
            if (pin != null) {
                pin.requireNotRevoked();
            }
            long readRevision = range.revision() > 0 ? range.revision() : revision;
            oldestRead = Math.min(oldestRead, readRevision);
            Outcome ranged = RangeScan.read(state, range, readRevision, revision, allowance);
            return allowance.isExceeded() ? new Outcome.Refused(revision, Reason.ANSWER_TOO_LARGE) : ranged;
        }

        @Override
        public Outcome put(TxnOperation.Put put) {
            throw new AssertionError("a put in a read-only transaction");
        }

        @Override
        public Outcome deleteRange(TxnOperation.DeleteRange deleteRange) {
            throw new AssertionError("a delete in a read-only transaction");
        }
    }
}
