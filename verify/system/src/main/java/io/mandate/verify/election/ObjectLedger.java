package io.mandate.verify.election;

import io.mandate.demo.Ledger;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.http.Content;
import io.mandate.election.guard.http.Expected;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.guard.http.StoredObject;
import java.util.Optional;

/** A ledger in an object, written by conditional requests. */
record ObjectLedger(ObjectGuard guard) implements Ledger {
    @Override
    public Snapshot read() {
        Optional<StoredObject> object = guard.read();
        return new Snapshot(
                object.map(stored -> stored.content().utf8()).orElse(""),
                object.map(StoredObject::etag).orElse(""));
    }

    @Override
    public boolean append(Term term, Snapshot seen, String line) {
        Expected expected = seen.version().isEmpty() ? Expected.absent() : Expected.etag(seen.version());
        return guard.write(term, expected, Content.utf8(seen.with(line))) instanceof GuardedWrite.Written;
    }
}
