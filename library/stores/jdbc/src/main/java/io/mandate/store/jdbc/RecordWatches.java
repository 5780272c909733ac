package io.mandate.store.jdbc;

import io.mandate.election.store.Watch;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The callbacks that watch records of a JDBC store. The store calls them when a notification or a failover shows that
 * their record may have changed. Thread-safe.
 */
final class RecordWatches {
    private final class RecordWatch implements Watch {
        private final String record;
        private final Runnable changed;

        RecordWatch(String record, Runnable changed) {
            this.record = record;
            this.changed = changed;
        }

        @Override
        public void close() {
            all.remove(this);
        }
    }

    /** All open watches, which are compared by identity. */
    private final Set<RecordWatch> all = ConcurrentHashMap.newKeySet();

    Watch add(String record, Runnable changed) {
        RecordWatch watch = new RecordWatch(record, changed);
        all.add(watch);
        return watch;
    }

    /** Calls back for the records that may have changed, and returns whether any of them is watched. */
    boolean changed(Predicate<String> records) {
        List<RecordWatch> told =
                all.stream().filter(watch -> records.test(watch.record)).toList();
        told.forEach(watch -> watch.changed.run());
        return !told.isEmpty();
    }
}
