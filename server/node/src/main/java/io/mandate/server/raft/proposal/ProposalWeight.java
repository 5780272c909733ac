package io.mandate.server.raft.proposal;

import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import java.util.List;

/**
 * Estimates the heap that a pending request takes in addition to its encoded bytes, from its proposal until its outcome
 * is delivered.
 */
final class ProposalWeight {
    /**
     * The estimated heap for one operation or compare of a transaction, with its outcome and the key version that it
     * creates.
     */
    private static final int OPERATION_BYTES = 256;

    /**
     * The estimated heap for one key-value of an outcome before it is converted to a response: one reference, in a list
     * that may be half empty.
     */
    private static final int REFERENCE_BYTES = 8;

    private final long keyValuesMax;
    private long operations;
    private long keyValues;

    private ProposalWeight(long keyValuesMax) {
        this.keyValuesMax = keyValuesMax;
    }

    static long of(Request request, int answerBytesMax) {
        if (!(request.command() instanceof TxnOperation operation) || operation instanceof TxnOperation.Put) {
            return 0;
        }
        ProposalWeight weight = new ProposalWeight(
                Math.min(answerBytesMax, request.answerBound().bytes()) / AnswerSize.KEY_VALUE_BYTES);
        weight.add(operation);
        return weight.operations * OPERATION_BYTES + weight.keyValues * REFERENCE_BYTES;
    }

    private void add(TxnOperation operation) {
        if (operation instanceof TxnOperation.Txn txn) {
            operations += txn.compares().size();
            addAll(txn.success());
            addAll(txn.failure());
        } else if (operation instanceof TxnOperation.Range range && !range.countOnly()) {
            addKeyValues(range.keys(), range.limit());
        } else if (operation instanceof TxnOperation.DeleteRange delete && delete.previousKeyValues()) {
            addKeyValues(delete.keys(), 0);
        }
    }

    private void addAll(List<TxnOperation> branch) {
        operations += branch.size();
        for (int i = 0; i < branch.size(); i++) {
            add(branch.get(i));
        }
    }

    private void addKeyValues(KeyRange keys, long limit) {
        long most = keys.isSingle() ? 1 : limit > 0 ? Math.min(limit, keyValuesMax) : keyValuesMax;
        keyValues = Math.min(keyValuesMax, keyValues + most);
    }
}
