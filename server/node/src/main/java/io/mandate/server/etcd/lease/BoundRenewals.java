package io.mandate.server.etcd.lease;

import io.grpc.Status;
import io.mandate.server.etcd.call.ConnectionBinding;
import io.mandate.server.lease.LeaseKeeper;
import io.mandate.server.lease.LeaseTime;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The permitted renewals of a stream whose one lease is bound to its connection. Thread-safe. */
final class BoundRenewals {
    private final LeaseKeeper keeper;
    private final ConnectionBinding binding;
    private long boundLeaseId;
    private @Nullable CompletableFuture<LeaseTime> last;

    BoundRenewals(LeaseKeeper keeper, ConnectionBinding binding) {
        this.keeper = keeper;
        this.binding = binding;
    }

    synchronized CompletableFuture<LeaseTime> renew(long leaseId) {
        if (last != null && leaseId != boundLeaseId) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("mandate: a stream with mandate-lease-binding renews one lease, here "
                            + Long.toHexString(boundLeaseId) + ": open another stream for " + Long.toHexString(leaseId))
                    .asRuntimeException();
        }
        boundLeaseId = leaseId;
        last = keeper.renewOn(leaseId, binding.number());
        return last;
    }

    /** The report follows the last renewal, which would undo it. If it is lost, the lease lasts for its TTL. */
    synchronized void cancelled() {
        long leaseId = boundLeaseId;
        if (last != null && binding.closedByClient().getAsBoolean()) {
            last.whenComplete((time, failure) -> keeper.disconnected(leaseId, binding.number(), binding.graceMillis()));
        }
    }
}
