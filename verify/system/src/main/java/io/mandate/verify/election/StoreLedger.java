package io.mandate.verify.election;

import io.mandate.demo.Ledger;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.store.Entry;
import io.mandate.store.etcd.StoreGuard;
import java.util.Optional;

/** A ledger in a key of the election's own store, written through {@link StoreGuard}. */
record StoreLedger(StoreGuard guard, String key) implements Ledger {
    @Override
    public Snapshot read() {
        return seen(guard.read(key));
    }

    static Snapshot seen(Optional<Entry> entry) {
        return new Snapshot(
                entry.map(Entry::value).orElse(""),
                Long.toString(entry.map(Entry::version).orElse(0L)));
    }

    @Override
    public boolean append(Term term, Snapshot seen, String line) {
        return guard.write(
                        term,
                        changes -> changes.expect(key, Long.parseLong(seen.version()))
                                .put(key, seen.with(line)))
                instanceof GuardedWrite.Written;
    }
}
