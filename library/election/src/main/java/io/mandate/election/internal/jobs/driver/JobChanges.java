package io.mandate.election.internal.jobs.driver;

import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies a candidate when one of its jobs was changed from outside, as by an operator. It reads the jobs'
 * {@linkplain JobKeys#listing listing keys}, with one request for all jobs. A leader follows them by a watch or by
 * polls. A missed notification only delays the change until the candidate next reads the job's record. Runs on the
 * loop.
 */
final class JobChanges {
    /**
     * The poll interval. This class polls a store without leases itself, because a watch on such a store polls every
     * second, which is too costly for an idle application. The interval is a little shorter than the leader's interval
     * for polling its election, so that one request serves both polls.
     */
    private static final long POLL_NANOS = 4_500_000_000L;

    private final LeaseStore store;
    private final Scheduler loop;
    private final String election;
    private final Consumer<String> changed;
    private Map<String, Long> versions = Map.of();
    private @Nullable Watch following;

    /** @param changed is called with the name of each job that has changed */
    JobChanges(LeaseStore store, Scheduler loop, String election, Consumer<String> changed) {
        this.store = store;
        this.loop = loop;
        this.election = election;
        this.changed = changed;
    }

    /** Starts to watch or poll the listing keys, so that each change is reported within a few seconds. */
    void follow() {
        if (following == null) {
            following = store.guarantees().watches() && store.guarantees().expiry() == StoreGuarantees.Expiry.STORE
                    ? store.watch(JobKeys.listings(election), () -> loop.execute(this::readIfFollowing))
                    : new Polls();
        }
    }

    void stopFollowing() {
        if (following != null) {
            following.close();
            following = null;
        }
    }

    private void readIfFollowing() {
        if (following != null) {
            read();
        }
    }

    /** Reports the changes since the last reading. */
    CompletionStage<?> read() {
        return store.list(JobKeys.listings(election), LeaseStore.LIST_MAX)
                .thenAccept(listings -> loop.execute(() -> found(listings)));
    }

    private void found(List<Entry> listings) {
        Map<String, Long> before = versions;
        Map<String, Long> present = new HashMap<>();
        versions = present;
        for (Entry listing : listings) {
            present.put(listing.key(), listing.version());
            if (listing.version() != before.getOrDefault(listing.key(), listing.creation())) {
                report(listing.key());
            }
        }
        // Report deleted listings too, so that this candidate stores a job again that an operator has forgotten.
        before.keySet().stream().filter(key -> !present.containsKey(key)).forEach(this::report);
    }

    private void report(String listing) {
        JobKeys.nameOfListing(election, listing).ifPresent(changed);
    }

    private final class Polls implements Watch {
        private boolean closed;

        Polls() {
            loop.schedule(POLL_NANOS, this::poll);
        }

        private void poll() {
            if (!closed) {
                read().whenComplete((_, failure) -> loop.execute(() -> loop.schedule(POLL_NANOS, this::poll)));
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
