package io.mandate.verify.election;

import io.mandate.demo.Ledger;
import io.mandate.election.Term;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseStore;
import java.util.concurrent.ExecutionException;

/** A ledger in a key of the store, written without a guard. */
record PlainStoreLedger(LeaseStore store, String key) implements Ledger {
    @Override
    public Snapshot read() throws ExecutionException, InterruptedException {
        return StoreLedger.seen(store.read(key).toCompletableFuture().get());
    }

    @Override
    public boolean append(Term term, Snapshot seen, String line) throws ExecutionException, InterruptedException {
        // The store has no unconditional write, and the next leader may write between these two requests.
        CasResult result;
        do {
            long present = Long.parseLong(read().version());
            result = store.compareAndSet(key, present, seen.with(line), 0)
                    .toCompletableFuture()
                    .get();
        } while (!(result instanceof CasResult.Written));
        return true;
    }
}
