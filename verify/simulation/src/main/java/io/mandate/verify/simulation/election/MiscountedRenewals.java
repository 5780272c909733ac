package io.mandate.verify.simulation.election;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Makes a holder count its deadline from the answer to a renewal. The session counts from when it sent the request, so
 * each TTL is reported longer by the time that the answer took.
 */
final class MiscountedRenewals extends ForwardingStore {
    private final Scheduler clocks;

    MiscountedRenewals(LeaseStore inner, Scheduler clocks) {
        super(inner);
        this.clocks = clocks;
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        Moment sent = clocks.now();
        return inner.renew(leaseId)
                .thenApply(ttl -> ttl.map(millis -> millis + clocks.now().nanosSince(sent) / 1_000_000));
    }
}
