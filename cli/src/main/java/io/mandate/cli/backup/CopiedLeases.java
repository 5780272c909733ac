package io.mandate.cli.backup;

import io.grpc.StatusRuntimeException;
import io.mandate.cli.client.StoreClient;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Keeps leases alive at the destination of a copy for as long as the source has them. Confined to one thread. */
final class CopiedLeases {
    private final CopiedStore source;
    private final CopiedStore destination;
    private final boolean enabled;

    /** When each copied lease is renewed next, if the source still has it. */
    private final Map<Long, Long> renewalNanos = new HashMap<>();

    CopiedLeases(CopiedStore source, CopiedStore destination, boolean enabled) {
        this.source = source;
        this.destination = destination;
        this.enabled = enabled;
    }

    /**
     * Returns whether the keys on this lease are to be copied: false if leases are not copied, or the source no longer
     * has the lease. Before it returns true, the lease is granted at the destination if necessary.
     */
    boolean copy(long leaseId) {
        return enabled && (renewalNanos.containsKey(leaseId) || mirror(leaseId));
    }

    /** Renews the leases that are due. */
    void renew() {
        long nowNanos = System.nanoTime();
        renewalNanos.entrySet().stream()
                .filter(lease -> nowNanos - lease.getValue() >= 0)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::mirror);
    }

    /**
     * Grants or renews a lease at the destination, under the same id, so that its holder can go on using it there.
     * Returns false if the source no longer has the lease.
     */
    private boolean mirror(long leaseId) {
        long ttlSeconds = grantedSeconds(leaseId);
        boolean known = renewalNanos.remove(leaseId) != null;
        if (ttlSeconds <= 0) {
            return false;
        }
        destination.orEnd(() -> {
            LeaseKeepAliveRequest renewal =
                    LeaseKeepAliveRequest.newBuilder().setID(leaseId).build();
            if (destination.client().read(StoreClient.RENEWAL, renewal).getTTL() > 0) {
                return;
            }
            if (known) {
                throw new StoreException("lease " + Long.toHexString(leaseId)
                        + " has ended at the destination only, with its keys: " + CopiedStore.BEGIN_AGAIN);
            }
            LeaseGrantRequest grant = LeaseGrantRequest.newBuilder()
                    .setID(leaseId)
                    .setTTL(ttlSeconds)
                    .build();
            destination.client().write(LeaseGrpc.getLeaseGrantMethod(), grant);
        });
        renewalNanos.put(leaseId, System.nanoTime() + TimeUnit.SECONDS.toNanos(ttlSeconds) / 3);
        return true;
    }

    private long grantedSeconds(long leaseId) {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(leaseId).build();
        try {
            return source.client()
                    .read(LeaseGrpc.getLeaseTimeToLiveMethod(), request)
                    .getGrantedTTL();
        } catch (StatusRuntimeException failed) {
            throw new SourceFailure(failed.getStatus());
        }
    }
}
