package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.ElectionHealth;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The result of Mandate's actuator health check. The status is UP if the store answers a read, and none of the
 * application's locks has moved to a store that this instance does not know. An instance that does not lead, or whose
 * candidacy is refused, is still UP, because it can serve requests.
 */
record StoreHealth(String status, Map<String, Object> details) {
    /** An upper bound on the wait for the store, whose own timeout is normally shorter. */
    private static final long ANSWER_SECONDS_MAX = 5;

    static StoreHealth of(LeaseStore store, ApplicationCandidates candidates) {
        SortedMap<String, String> states = new TreeMap<>();
        SortedMap<String, String> refusals = new TreeMap<>();
        candidates
                .all()
                .forEach(candidate -> candidate.election().ifPresent(election -> {
                    ElectionHealth health = election.health();
                    states.put(election.name(), health.state().name());
                    if (!health.refusal().isEmpty()) {
                        refusals.put(election.name(), health.refusal());
                    }
                }));
        Map<String, Object> details =
                new TreeMap<>(Map.of("store", store.guarantees().store(), "elections", states));
        if (!refusals.isEmpty()) {
            details.put("refusals", refusals);
        }
        // Read a key under an election's name, because even a store user with few permissions may read there.
        String key = (states.isEmpty() ? "mandate" : states.firstKey()) + "/health";
        await(store.read(key), details);
        if (!details.containsKey("error") && !candidates.lockNames().isEmpty()) {
            CompletableFuture<Map<String, String>> lost =
                    StoredElections.lostLocks(store, candidates.lockNames()).toCompletableFuture();
            await(lost, details);
            if (!details.containsKey("error") && !lost.join().isEmpty()) {
                details.put("error", "this instance gets no locks: " + lost.join());
            }
        }
        return new StoreHealth(details.containsKey("error") ? "DOWN" : "UP", details);
    }

    /** Waits for the store's answer, and puts any failure or timeout into the report under the key "error". */
    static void await(CompletionStage<?> answer, Map<String, Object> report) {
        try {
            answer.toCompletableFuture()
                    .orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException failed) {
            report.put("error", String.valueOf(failed.getCause()));
        }
    }
}
