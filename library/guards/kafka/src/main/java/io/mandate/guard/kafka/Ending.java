package io.mandate.guard.kafka;

import java.util.Map;
import java.util.NavigableMap;
import org.apache.kafka.clients.admin.TransactionDescription;

/**
 * Whether Kafka's transaction coordinator committed or aborted a transaction. When a partition has lost the
 * transaction's marker, the guard works this out in order to tell the operator how to end the hanging transaction.
 */
enum Ending {
    COMMITTED,
    ABORTED,
    UNKNOWN;

    /**
     * Derives how a transaction ended from the coordinator's state. The coordinator remembers only the last transaction
     * of an id, whose end has raised the epoch by one, so any other transaction is {@link #UNKNOWN}.
     */
    static Ending of(Epoch transaction, TransactionDescription known) {
        if (known.producerId() != transaction.producerId() || known.producerEpoch() != transaction.number() + 1) {
            return UNKNOWN;
        }
        return switch (known.state()) {
            case PREPARE_COMMIT, COMPLETE_COMMIT -> COMMITTED;
            case PREPARE_ABORT, COMPLETE_ABORT -> ABORTED;
            default -> UNKNOWN;
        };
    }

    /**
     * Derives how a transaction ended from the fence records. Every committed transaction has written a fence record
     * with its epoch, and these records have consecutive versions. So a transaction was aborted if its epoch lies
     * between the epochs of two consecutive versions, before the epoch of version 1, or after the epoch of the latest
     * version.
     *
     * @param committed the epochs of the fences that are still in the topic, by their versions
     * @param latestVersion the version of the resource's latest fence record, or 0 if it has none
     */
    static Ending of(Epoch transaction, NavigableMap<Long, Epoch> committed, long latestVersion) {
        if (committed.containsValue(transaction)) {
            return COMMITTED;
        }
        long before = 0;
        for (Map.Entry<Long, Epoch> fence : committed.entrySet()) {
            if (fence.getValue().precedes(transaction)) {
                before = fence.getKey();
            }
        }
        Epoch after = committed.get(before + 1);
        return before == latestVersion || (after != null && transaction.precedes(after)) ? ABORTED : UNKNOWN;
    }
}
