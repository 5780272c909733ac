package io.mandate.keyspace.api;

import java.util.List;
import java.util.function.Predicate;

/** An operation in a branch of a transaction: a range, a put, a delete, or a nested transaction. */
public sealed interface TxnOperation {
    /**
     * Reads keys.
     *
     * @param revision the revision to read at; 0 or less for the latest
     * @param limit the most keys to return; 0 or less for all
     * @param minModRevision the lowest modification revision of the keys to return; 0 for no bound, as for the other
     *     three revision bounds
     */
    record Range(
            KeyRange keys,
            long revision,
            long limit,
            SortOrder sortOrder,
            SortTarget sortTarget,
            boolean keysOnly,
            boolean countOnly,
            long minModRevision,
            long maxModRevision,
            long minCreateRevision,
            long maxCreateRevision)
            implements TxnOperation {
        /** The sort order. With {@code NONE}, a sort target other than the key still sorts in ascending order. */
        public enum SortOrder {
            NONE,
            ASCENDING,
            DESCENDING
        }

        /** The field by which the keys are sorted. */
        public enum SortTarget {
            KEY,
            VERSION,
            CREATE_REVISION,
            MOD_REVISION,
            VALUE
        }

        /** Reads all keys in {@code keys} at the latest revision, in key order. */
        public static Range latest(KeyRange keys) {
            return new Range(keys, 0, 0, SortOrder.NONE, SortTarget.KEY, false, false, 0, 0, 0, 0);
        }
    }

    /**
     * Writes one key.
     *
     * @param leaseId the lease to attach the key to, 0 for none
     * @param previousKeyValue whether the outcome has the previous key-value
     * @param ignoreValue keeps the key's value; refused if the key does not exist
     * @param ignoreLease keeps the key's lease; refused if the key does not exist
     */
    record Put(Bytes key, Bytes value, long leaseId, boolean previousKeyValue, boolean ignoreValue, boolean ignoreLease)
            implements TxnOperation, Command {
        /** A put without a lease, which does not return the previous key-value. */
        public static Put of(Bytes key, Bytes value) {
            return new Put(key, value, 0, false, false, false);
        }
    }

    /** Deletes keys, all at one revision. */
    record DeleteRange(KeyRange keys, boolean previousKeyValues) implements TxnOperation, Command {}

    /**
     * Executes {@code success} if every compare holds before the transaction, otherwise {@code failure}, at one
     * revision.
     */
    record Txn(List<Compare> compares, List<TxnOperation> success, List<TxnOperation> failure)
            implements TxnOperation, Command {
        public Txn {
            compares = List.copyOf(compares);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }

        /** Whether no branch writes, at any depth. */
        public boolean isReadOnly() {
            return !contains(operation -> !(operation instanceof Range));
        }

        /** Whether any range, put or delete, in any branch and at any depth, passes the test. */
        boolean contains(Predicate<TxnOperation> wanted) {
            return contains(success, wanted) || contains(failure, wanted);
        }

        private static boolean contains(List<TxnOperation> branch, Predicate<TxnOperation> wanted) {
            for (TxnOperation operation : branch) {
                if (operation instanceof Txn nested ? nested.contains(wanted) : wanted.test(operation)) {
                    return true;
                }
            }
            return false;
        }
    }
}
