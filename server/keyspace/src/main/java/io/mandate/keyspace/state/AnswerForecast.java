package io.mandate.keyspace.state;

import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;

/**
 * Estimates the size of the response to a write without executing the write. Ranges in a transaction are measured on
 * the present state, without the transaction's own changes. Used only by the thread that applies commands.
 */
public final class AnswerForecast implements TxnBranches.Executor {
    private final State state;
    private final Allowance allowance;

    private AnswerForecast(State state, long bytesMax) {
        this.state = state;
        this.allowance = Allowance.measuring(bytesMax);
    }

    public static boolean exceeds(State state, Request request, long bytesMax) {
        if (!(request.command() instanceof TxnOperation operation)
                || AnswerSize.isAlwaysZero(request.command())
                || (request.id() != null && state.sessions.firstAnswer(request.id()) != null)) {
            return false;
        }
        AnswerForecast forecast = new AnswerForecast(state, bytesMax);
        switch (operation) {
            case TxnOperation.Range range -> forecast.range(range);
            case TxnOperation.Put put -> forecast.put(put);
            case TxnOperation.DeleteRange delete -> forecast.deleteRange(delete);
            case TxnOperation.Txn txn ->
                TxnBranches.of(txn, compare -> Evaluation.holds(state, compare, state.revision()))
                        .execute(forecast);
        }
        return forecast.allowance.isExceeded();
    }

    @Override
    public long revision() {
        return state.revision();
    }

    @Override
    public Outcome range(TxnOperation.Range range) {
        long revision = range.revision() > 0 ? range.revision() : revision();
        return RangeScan.readInCommand(state, range, revision, revision(), allowance);
    }

    @Override
    public Outcome put(TxnOperation.Put put) {
        return previous(put.previousKeyValue(), KeyRange.single(put.key()));
    }

    @Override
    public Outcome deleteRange(TxnOperation.DeleteRange deleteRange) {
        return previous(deleteRange.previousKeyValues(), deleteRange.keys());
    }

    private Outcome previous(boolean isRequested, KeyRange keys) {
        return isRequested ? range(TxnOperation.Range.latest(keys)) : new Outcome.Done(revision());
    }
}
