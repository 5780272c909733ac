package io.mandate.election.internal.elections.loop;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the beginning and the end of a store's outage once, instead of every failed request. An outage ends only after a
 * period without failures, so an overloaded store that fails intermittently counts as one outage. Confined to the loop
 * unless a method says otherwise.
 */
final class StoreOutages {
    private static final Logger LOG = LoggerFactory.getLogger(StoreOutages.class);

    private enum Kind {
        NO_ANSWER,
        CLOSED,
        ADAPTER
    }

    private final LeaseStore store;
    private final Scheduler clocks;
    private final long calmNanos;
    private final Set<Kind> logged = EnumSet.noneOf(Kind.class);
    /** When the last request of the present outage failed; null if there is no outage. */
    private @Nullable Moment failed;

    private volatile String lastFailure = "";

    /**
     * Creates the log for one store.
     *
     * @param calmNanos how long no request must fail before an outage counts as over
     */
    StoreOutages(LeaseStore store, Scheduler clocks, long calmNanos) {
        this.store = store;
        this.clocks = clocks;
        this.calmNanos = calmNanos;
    }

    /** The last failure of the store; empty if it has answered since. From any thread. */
    String lastFailure() {
        return lastFailure;
    }

    void answered() {
        lastFailure = "";
        if (failed != null && clocks.now().nanosSince(failed) >= calmNanos) {
            failed = null;
            logged.clear();
            LOG.info(
                    "store-answers-again store=\"{}\"",
                    LogText.escaped(store.guarantees().store()));
        }
    }

    void failed(Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        lastFailure = String.valueOf(cause.getMessage());
        failed = clocks.now();
        Kind kind = store.isClosed() ? Kind.CLOSED : cause instanceof StoreException ? Kind.NO_ANSWER : Kind.ADAPTER;
        if (!logged.add(kind)) {
            return;
        }
        String name = store.guarantees().store();
        switch (kind) {
            case CLOSED ->
                LOG.warn(
                        "store-closed store=\"{}\" remedy=\"close elections before their store\"",
                        LogText.escaped(name));
            case NO_ANSWER ->
                LOG.warn(
                        "store-does-not-answer store=\"{}\" cause=\"{}\"",
                        LogText.escaped(name),
                        LogText.escaped(lastFailure));
            case ADAPTER -> LOG.error("store-adapter-failed store=\"{}\"", LogText.escaped(name), cause);
        }
    }
}
