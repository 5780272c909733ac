package io.mandate.server.etcd.lease;

import io.grpc.Status;
import io.mandate.server.etcd.call.ConnectionBinding;
import io.mandate.server.lease.LeaseKeeper;
import io.mandate.server.lease.LeaseTime;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Renews the lease of a keep-alive stream that has a {@link ConnectionBinding}; such a stream may renew only one lease.
 * When the client closes the connection, this class reports that to the {@link LeaseKeeper}, which expires the lease
 * after the grace period. Thread-safe.
 */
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

    /**
     * Reports a connection that the client has closed. The report waits for the last renewal, which would otherwise
     * undo it. If the report is lost, the lease lasts for its TTL.
     */
    synchronized void cancelled() {
        long leaseId = boundLeaseId;
        if (last != null && binding.closedByClient().getAsBoolean()) {
            last.whenComplete((time, failure) -> keeper.disconnected(leaseId, binding.number(), binding.graceMillis()));
        }
    }
}
