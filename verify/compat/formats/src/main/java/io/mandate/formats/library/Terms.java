package io.mandate.formats.library;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Real terms with chosen tokens. Each has a store of its own, so all are valid at once, as after a pause. */
public final class Terms implements AutoCloseable {
    private final ElectionRuntime runtime = ElectionRuntime.create();

    public Term of(String election, long token) {
        InMemoryStore store = SimulatedStore.inMemory();
        Election candidate = Election.on(store)
                .runtime(runtime)
                .name(election)
                .candidate("writer")
                .historyLength(0)
                .ttl(Duration.ofHours(1))
                .join();
        for (int filler = 0; filler < token; filler++) {
            String key = "filler/" + filler;
            store.compareAndSet(key, 0, "", 0).toCompletableFuture().join();
            if (store.read(key).toCompletableFuture().join().orElseThrow().creation() == token - 1) {
                return lead(candidate);
            }
        }
        throw new IllegalArgumentException("token " + token + " is below the first one of a store");
    }

    /** Leads until the candidate is closed. */
    public static Term lead(Election candidate) {
        Leadership leadership = candidate.lead().join();
        CompletableFuture.anyOf(
                        leadership.term().resignRequested(), leadership.term().ended())
                .thenRun(leadership::release);
        return leadership.term();
    }

    @Override
    public void close() {
        runtime.close();
    }
}
