package io.mandate.election.internal.job;

import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Notifies the leader when an operator pauses, resumes or triggers one of its jobs. It watches or polls the jobs'
 * {@linkplain JobKeys#listing listing keys}, with one request for all jobs. A missed notification only delays the
 * change until the leader next reads the job's record. Runs on the loop.
 */
final class JobChanges {
    /**
     * A store without leases polls for a watch every second, which an idle application should not pay for. This is a
     * little less than the pause between a leader's polls of its election, so that one request makes both.
     */
    private static final long POLL_NANOS = 4_500_000_000L;

    private final LeaseStore store;
    private final Scheduler loop;
    private final String election;
    private final Consumer<String> changed;
    private final Map<String, Long> versions = new HashMap<>();
    private final boolean watches;
    private final Watch watch;
    private boolean closed;

    /** @param changed gets the name of a job */
    JobChanges(LeaseStore store, Scheduler loop, String election, Consumer<String> changed) {
        this.store = store;
        this.loop = loop;
        this.election = election;
        this.changed = changed;
        this.watches = store.guarantees().watches() && store.guarantees().expiry() == StoreGuarantees.Expiry.STORE;
        this.watch = watches ? store.watch(JobKeys.listings(election), () -> loop.execute(this::poll)) : Watch.NONE;
        pollLater();
    }

    private void pollLater() {
        if (!watches) {
            loop.schedule(POLL_NANOS, this::poll);
        }
    }

    private void poll() {
        if (!closed) {
            store.list(JobKeys.listings(election), LeaseStore.LIST_MAX)
                    .whenComplete((listings, failure) -> loop.execute(() -> {
                        pollLater();
                        if (failure == null && !closed) {
                            listings.forEach(this::found);
                        }
                    }));
        }
    }

    private void found(Entry listing) {
        Long before = versions.put(listing.key(), listing.version());
        if (listing.version() != (before == null ? listing.creation() : before)) {
            JobKeys.nameOfListing(election, listing.key()).ifPresent(changed);
        }
    }

    void close() {
        closed = true;
        watch.close();
    }
}
