package io.mandate.keyspace.api;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules for requests that do not depend on the keyspace's state. They must be checked before a request is proposed:
 * the keyspace stays consistent without the check, but an invalid request may take effect. Pure, thread-safe.
 *
 * <p>The rules and their order are etcd's. One is surprising: in a transaction, a delete without an upper bound
 * conflicts with no put, because etcd compares its end as a key (observed with 3.5.30).
 *
 * @param txnOperationsMax the most compares, or operations of a branch, in a transaction; those of nested transactions
 *     count too
 */
public record RequestRules(int txnOperationsMax) {
    /**
     * The maximum depth of nested transactions, which bounds the stack. With the default limit of operations, a request
     * reaches that limit first.
     */
    public static final int TXN_DEPTH_MAX = 256;

    /** 128 operations, as etcd's {@code --max-txn-ops}. */
    public static final RequestRules DEFAULT = new RequestRules(128);

    public RequestRules {
        if (txnOperationsMax < 1) {
            throw new IllegalArgumentException("txnOperationsMax " + txnOperationsMax + " is below 1");
        }
    }

    /** The rule that a request violates; the etcd API has the error text of each. */
    public enum Violation {
        KEY_NOT_PROVIDED,
        /** {@code ignoreValue} together with a value. */
        VALUE_PROVIDED,
        /** {@code ignoreLease} together with a lease. */
        LEASE_PROVIDED,
        TOO_MANY_OPERATIONS,
        /** A key put twice, or put and deleted, in one transaction. */
        DUPLICATE_KEY
    }

    /** Returns the first rule that the operation violates, if any. */
    public Optional<Violation> check(TxnOperation operation) {
        Optional<Violation> violation = new Shape(txnOperationsMax, 0).check(operation);
        if (violation.isEmpty()
                && operation instanceof TxnOperation.Txn txn
                && (Writes.conflict(txn.success()) || Writes.conflict(txn.failure()))) {
            return Optional.of(Violation.DUPLICATE_KEY);
        }
        return violation;
    }

    /** Checks each operation by itself, including nested ones. */
    private record Shape(int operationsMax, int depth) {
        Optional<Violation> check(TxnOperation operation) {
            return switch (operation) {
                case TxnOperation.Range range -> keyOf(range.keys().key());
                case TxnOperation.Put put -> put(put);
                case TxnOperation.DeleteRange delete -> keyOf(delete.keys().key());
                case TxnOperation.Txn txn -> txn(txn);
            };
        }

        private static Optional<Violation> put(TxnOperation.Put put) {
            if (put.key().isEmpty()) {
                return Optional.of(Violation.KEY_NOT_PROVIDED);
            }
            if (put.ignoreValue() && !put.value().isEmpty()) {
                return Optional.of(Violation.VALUE_PROVIDED);
            }
            return put.ignoreLease() && put.leaseId() != 0 ? Optional.of(Violation.LEASE_PROVIDED) : Optional.empty();
        }

        private Optional<Violation> txn(TxnOperation.Txn txn) {
            int widest = Math.max(
                    txn.compares().size(),
                    Math.max(txn.success().size(), txn.failure().size()));
            if (widest > operationsMax || depth >= TXN_DEPTH_MAX) {
                return Optional.of(Violation.TOO_MANY_OPERATIONS);
            }
            for (Compare compare : txn.compares()) {
                if (compare.keys().key().isEmpty()) {
                    return Optional.of(Violation.KEY_NOT_PROVIDED);
                }
            }
            Shape nested = new Shape(operationsMax - widest, depth + 1);
            return nested.first(txn.success()).or(() -> nested.first(txn.failure()));
        }

        private Optional<Violation> first(List<TxnOperation> operations) {
            for (TxnOperation operation : operations) {
                Optional<Violation> violation = check(operation);
                if (violation.isPresent()) {
                    return violation;
                }
            }
            return Optional.empty();
        }

        private static Optional<Violation> keyOf(Bytes key) {
            return key.isEmpty() ? Optional.of(Violation.KEY_NOT_PROVIDED) : Optional.empty();
        }
    }

    /**
     * The keys put and the ranges deleted by a branch, including nested transactions. A put conflicts with another put
     * of the same key, and with a delete on its own level or in an earlier nested transaction. A delete after the put
     * of a nested transaction does not conflict.
     */
    private static final class Writes {
        private final Set<Bytes> puts = new HashSet<>();
        private final List<KeyRange> deletes = new ArrayList<>();

        /**
         * Whether the writes of a branch conflict. Most branches have a single operation, for which no set of keys is
         * built.
         */
        static boolean conflict(List<TxnOperation> operations) {
            boolean several = operations.size() > 1
                    || (operations.size() == 1 && operations.getFirst() instanceof TxnOperation.Txn);
            return several && of(operations) == null;
        }

        /** The writes of {@code operations}, or null if they conflict. */
        static @Nullable Writes of(List<TxnOperation> operations) {
            Writes writes = new Writes();
            for (TxnOperation operation : operations) {
                if (operation instanceof TxnOperation.DeleteRange delete
                        && !delete.keys().isOpenEnded()) {
                    writes.deletes.add(delete.keys());
                }
            }
            for (TxnOperation operation : operations) {
                if (operation instanceof TxnOperation.Txn txn && !writes.addChild(txn)) {
                    return null;
                }
            }
            for (TxnOperation operation : operations) {
                if (operation instanceof TxnOperation.Put put && !writes.addPut(put.key())) {
                    return null;
                }
            }
            return writes;
        }

        /**
         * Adds the writes of a nested transaction, and returns false if they conflict. Only one of its branches is
         * executed, so both may put the same key.
         */
        private boolean addChild(TxnOperation.Txn txn) {
            Writes success = of(txn.success());
            Writes failure = of(txn.failure());
            if (success == null || failure == null) {
                return false;
            }
            for (Bytes key : success.puts) {
                if (!addPut(key)) {
                    return false;
                }
            }
            for (Bytes key : failure.puts) {
                if (!success.puts.contains(key) && !addPut(key)) {
                    return false;
                }
            }
            deletes.addAll(success.deletes);
            deletes.addAll(failure.deletes);
            return true;
        }

        private boolean addPut(Bytes key) {
            for (KeyRange range : deletes) {
                if (range.contains(key)) {
                    return false;
                }
            }
            return puts.add(key);
        }
    }
}
