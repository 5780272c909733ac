package io.mandate.console.store;

import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.List;

/**
 * The default {@link Survey} for a store with native leases. It reads only the elections and workloads whose names are
 * given.
 *
 * @apiNote For integrations.
 */
public record NamedSurvey(LeaseStore store) implements Survey {
    /** The maximum number of keys that are read under one prefix. */
    private static final int LISTED_MAX = 1_000;

    @Override
    public void read(List<String> names, Snapshot into) {
        NamedKeys.read(names, prefixes -> withPrefixes(prefixes, into), LeaseStore.BATCH_MAX, into);
    }

    private List<Entry> withPrefixes(List<String> prefixes, Snapshot into) {
        List<List<Entry>> found = Survey.await(store.listAll(prefixes, LISTED_MAX));
        for (int i = 0; i < prefixes.size(); i++) {
            // Do not warn of a truncated list with leased keys: a workload's keys are read per partition afterwards.
            if (found.get(i).size() == LISTED_MAX && found.get(i).stream().noneMatch(key -> key.leaseId() != 0)) {
                into.notice("Only the first " + LISTED_MAX + " keys of '" + prefixes.get(i) + "' were examined.");
            }
        }
        return found.stream().flatMap(List::stream).toList();
    }
}
