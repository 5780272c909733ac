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
            Outcome outcome = operation instanceof TxnOperation.Txn
                    ? nested.get(child++).execute(executor)
                    : operation.accept(executor);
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
    public abstract static class Executor implements TxnOperation.Handler<Outcome> {
        /** The revision of the next outcome, which increases by one with the transaction's first change. */
        public abstract long revision();

        /** Not called: the branches of nested transactions are decided in advance. */
        @Override
        public final Outcome txn(TxnOperation.Txn txn) {
            throw new AssertionError("nested transactions are executed by their branches");
        }
    }
}
