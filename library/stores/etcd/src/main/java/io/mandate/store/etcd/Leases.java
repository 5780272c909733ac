package io.mandate.store.etcd;

import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.RequestTimeout;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseRevokeRequest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants, renews and revokes etcd leases. It uses separate connections, so that renewals never queue behind key
 * requests or watches. Thread-safe.
 */
final class Leases {
    /** Logs under the name of the public class, because users set the log level by that name. */
    private static final Logger LOG = LoggerFactory.getLogger("io.mandate.store.etcd.EtcdStore");

    private final Endpoints endpoints;
    private final RequestTimeout requestTimeout;
    private final RequestIds requestIds;
    private final StoreFailures failures;
    private final Unary unary;
    private final KeepAlives keepAlives;
    private final AtomicBoolean raisedTtlTold = new AtomicBoolean();

    /** A separate keep-alive stream for each lease that is bound to its connection for early take-over, by lease id. */
    private final Map<Long, KeepAlives> bound = new ConcurrentHashMap<>();

    /**
     * The TTL in milliseconds of each lease that this object has granted. A renewal's response rounds the TTL up to
     * whole seconds, so a holder that relied on it would overestimate its lease. This map is enough, because a lease is
     * renewed through the same store object that granted it.
     */
    private final Map<Long, Long> ttlMillisByLease = new ConcurrentHashMap<>();

    Leases(Endpoints endpoints, RequestTimeout requestTimeout, RequestIds requestIds, StoreFailures failures) {
        this.endpoints = endpoints;
        this.requestTimeout = requestTimeout;
        this.requestIds = requestIds;
        this.failures = failures;
        this.unary = new Unary(endpoints, Endpoints.Lane.LEASES, requestTimeout);
        this.keepAlives = new KeepAlives(endpoints, requestTimeout, KeepAlives.Streams.PLAIN);
    }

    CompletableFuture<LeaseGrant> grant(long ttlMillis) {
        requestTimeout.granting(ttlMillis);
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL((ttlMillis + 999) / 1_000).build();
        return failures.translated(
                        unary.ask(LeaseGrpc.getLeaseGrantMethod(), request, StoreMetadata.ttlMillis(ttlMillis)))
                .thenApply(granted -> {
                    if (granted.getTTL() > request.getTTL()) {
                        tellRaisedTtl(ttlMillis, granted.getTTL() * 1_000);
                    }
                    ttlMillisByLease.put(granted.getID(), ttlMillis);
                    requestIds.begin(granted.getID());
                    return new LeaseGrant(granted.getID(), ttlMillis);
                });
    }

    /**
     * Warns once that the store has granted a longer TTL than requested. etcd grants at least one and a half election
     * timeouts, which is safe but delays a failover.
     */
    private void tellRaisedTtl(long askedMillis, long grantedMillis) {
        if (!raisedTtlTold.getAndSet(true)) {
            LOG.warn(
                    "ttl-raised store=\"{}\" asked-ms={} granted-ms={} remedy=\"choose that TTL, or shorten the"
                            + " --election-timeout of the store\"",
                    LogText.escaped(endpoints.name()),
                    askedMillis,
                    grantedMillis);
        }
    }

    CompletableFuture<Optional<Long>> renew(long leaseId) {
        return bound.getOrDefault(leaseId, keepAlives)
                .renew(leaseId)
                .thenApply(seconds -> {
                    if (seconds <= 0) {
                        forget(leaseId);
                        return Optional.<Long>empty();
                    }
                    long ttlMillis = ttlMillisByLease.getOrDefault(leaseId, seconds * 1_000);
                    requestTimeout.renewed(ttlMillis);
                    return Optional.of(ttlMillis);
                })
                .exceptionally(failure -> {
                    throw failures.translate(failure);
                });
    }

    LeaseBinding bindToConnection(LeaseGrant lease, long graceMillis, LeaseBinding.Listener listener) {
        KeepAlives own = new KeepAlives(endpoints, requestTimeout, new BoundStreams(graceMillis, listener));
        bound.put(lease.leaseId(), own);
        listener.renewNow();
        return () -> {
            bound.remove(lease.leaseId(), own);
            own.close();
        };
    }

    CompletableFuture<Void> revoke(long leaseId) {
        forget(leaseId);
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(leaseId).build();
        return unary.ask(LeaseGrpc.getLeaseRevokeMethod(), request, StoreMetadata.none())
                .<Void>thenApply(revoked -> null)
                .exceptionally(failure -> {
                    if (Refusals.isNoSuchLease(failure)) {
                        return null;
                    }
                    throw failures.translate(failure);
                });
    }

    private void forget(long leaseId) {
        ttlMillisByLease.remove(leaseId);
        requestIds.forget(leaseId);
    }

    /** Ends the streams of renewals. The leases stay until they expire. */
    void close() {
        keepAlives.close();
        bound.values().forEach(KeepAlives::close);
    }
}
