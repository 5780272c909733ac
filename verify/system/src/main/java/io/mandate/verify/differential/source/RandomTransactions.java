package io.mandate.verify.differential.source;

import com.google.protobuf.ByteString;
import io.mandate.etcdapi.Compare;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.verify.differential.step.Requests;
import java.util.HashSet;
import java.util.Set;

/** Random transactions, some nested, some deliberately invalid. */
final class RandomTransactions {
    private static final int DEPTH_MAX = 3;
    private static final int OPERATIONS_LIMIT = 128;

    private final SeededRandom random;
    private final Model model;
    private final RandomKeyValues keyValues;
    private boolean deletesToTheEnd;

    RandomTransactions(SeededRandom random, Model model, RandomKeyValues keyValues) {
        this.random = random;
        this.model = model;
        this.keyValues = keyValues;
    }

    TxnRequest transaction() {
        deletesToTheEnd = random.chance(70);
        return transaction(1, new HashSet<>(), random.chance(15));
    }

    private TxnRequest transaction(int depth, Set<ByteString> keysPut, boolean readOnly) {
        TxnRequest.Builder transaction = TxnRequest.newBuilder();
        for (int i = random.below(4); i > 0; i--) {
            transaction.addCompare(comparison());
        }
        Set<ByteString> keysPutOnFailure = new HashSet<>(keysPut);
        for (int i = operations(depth); i > 0; i--) {
            transaction.addSuccess(operation(depth, keysPut, readOnly));
        }
        for (int i = random.chance(50) ? 0 : operations(depth); i > 0; i--) {
            transaction.addFailure(operation(depth, keysPutOnFailure, readOnly));
        }
        keysPut.addAll(keysPutOnFailure);
        return transaction.build();
    }

    private int operations(int depth) {
        if (depth == 1 && random.chance(2)) {
            return OPERATIONS_LIMIT - 1 + random.below(3);
        }
        return random.below(5);
    }

    private RequestOp operation(int depth, Set<ByteString> keysPut, boolean readOnly) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        int choice = random.below(1000);
        if (choice < 5) {
            return operation.build();
        } else if (choice < 130 && depth < DEPTH_MAX) {
            return operation
                    .setRequestTxn(transaction(depth + 1, keysPut, readOnly))
                    .build();
        } else if (choice < 450 || readOnly) {
            return operation.setRequestRange(keyValues.range()).build();
        } else if (choice < 850) {
            return operation.setRequestPut(put(keysPut)).build();
        }
        return operation.setRequestDeleteRange(delete()).build();
    }

    /** Usually of a key that this transaction does not already put. */
    private PutRequest put(Set<ByteString> keysPut) {
        PutRequest.Builder put = keyValues.put().toBuilder();
        // An ignore flag on an absent key fails the whole transaction: only a few of them should.
        if (deletesToTheEnd || random.chance(40)) {
            put.clearIgnoreValue().clearIgnoreLease();
        }
        for (int attempts = 0; attempts < 20 && !keysPut.add(put.getKey()) && random.chance(97); attempts++) {
            put.setKey(keyValues.key());
        }
        return put.build();
    }

    /**
     * etcd's check for keys that are changed twice misses a delete "from this key on", so a put with an ignore flag can
     * meet a key that its own transaction has deleted. That makes the process of etcd 3.5 crash, so a transaction has
     * one or the other.
     */
    private DeleteRangeRequest delete() {
        DeleteRangeRequest delete = keyValues.deleteRange();
        return deletesToTheEnd || !delete.getRangeEnd().equals(Requests.ZERO)
                ? delete
                : delete.toBuilder().clearRangeEnd().build();
    }

    private Compare comparison() {
        ByteString key = keyValues.key();
        Compare.Builder compare =
                Compare.newBuilder().setKey(key).setResultValue(random.below(4)).setTargetValue(random.below(5));
        if (random.chance(25)) {
            compare.setRangeEnd(keyValues.rangeEnd(key));
        }
        if (random.chance(3)) {
            return compare.build();
        }
        switch (random.chance(3) ? random.below(5) : compare.getTargetValue()) {
            case 0 -> compare.setVersion(random.between(-1, 3));
            case 1 -> compare.setCreateRevision(random.chance(40) ? 0 : random.between(0, model.revision()));
            case 2 -> compare.setModRevision(random.chance(40) ? 0 : random.between(0, model.revision()));
            case 3 -> compare.setValue(keyValues.value());
            default -> compare.setLease(ordersByLease(compare) || random.chance(50) ? 0 : keyValues.lease());
        }
        return compare.build();
    }

    /** Each server chooses other ids, so it is known which are equal, but not which is greater. */
    private static boolean ordersByLease(Compare.Builder compare) {
        return compare.getResult() == Compare.CompareResult.GREATER
                || compare.getResult() == Compare.CompareResult.LESS;
    }
}
