package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Compare;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.TxnOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The branches that a transaction and those nested in it take. All are decided before any operation is executed, so no
 * compare sees a write of its own transaction.
 */
public final class TxnBranches {
    private final boolean succeeded;
    private final List<TxnOperation> operations;

    /** The branches of the transactions among {@link #operations}, in order. */
    private final List<TxnBranches> nested;

    private TxnBranches(boolean succeeded, List<TxnOperation> operations, List<TxnBranches> nested) {
        this.succeeded = succeeded;
        this.operations = operations;
        this.nested = nested;
    }

    public static TxnBranches of(TxnOperation.Txn txn, Predicate<Compare> holds) {
        boolean succeeded = true;
        for (Compare compare : txn.compares()) {
            succeeded = succeeded && holds.test(compare);
        }
        List<TxnOperation> operations = succeeded ? txn.success() : txn.failure();
        List<TxnBranches> nested = new ArrayList<>(0);
        for (TxnOperation operation : operations) {
            if (operation instanceof TxnOperation.Txn child) {
                nested.add(of(child, holds));
            }
        }
        return new TxnBranches(succeeded, operations, nested);
    }

    boolean succeeded() {
        return succeeded;
    }

    /** Checks every operation of the branches in order; returns the first refusal, or null. */
    public Outcome.Refused.@Nullable Reason firstRefusal(Check check) {
        int child = 0;
        for (TxnOperation operation : operations) {
            Outcome.Refused.Reason reason = operation instanceof TxnOperation.Txn
                    ? nested.get(child++).firstRefusal(check)
                    : check.refusalOf(operation);
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    /** Executes the operations; if one is refused, returns its refusal and executes no more. */
    public Outcome execute(Executor executor) {
        List<Outcome> outcomes = new ArrayList<>(operations.size());
        int child = 0;
        for (TxnOperation operation : operations) {
            Outcome outcome = switch (operation) {
                case TxnOperation.Range range -> executor.range(range);
                case TxnOperation.Put put -> executor.put(put);
                case TxnOperation.DeleteRange delete -> executor.deleteRange(delete);
                case TxnOperation.Txn _ -> nested.get(child++).execute(executor);
            };
            if (outcome instanceof Outcome.Refused) {
                return outcome;
            }
            outcomes.add(outcome);
        }
        return new Outcome.Decided(executor.revision(), succeeded, outcomes);
    }

    /** Checks an operation before any is executed. */
    interface Check {
        Outcome.Refused.@Nullable Reason refusalOf(TxnOperation operation);
    }

    /** Executes the operations other than transactions. */
    public interface Executor {
        /** The revision of the next outcome, which increases by one with the transaction's first change. */
        long revision();

        Outcome range(TxnOperation.Range range);

        Outcome put(TxnOperation.Put put);

        Outcome deleteRange(TxnOperation.DeleteRange deleteRange);
    }
}
