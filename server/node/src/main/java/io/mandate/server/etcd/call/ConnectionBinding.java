package io.mandate.server.etcd.call;

import java.util.function.BooleanSupplier;

/**
 * A client's request to bind its lease to the connection that renews it. If the client's side closes that connection,
 * as when its process dies, the lease expires after a short grace period instead of its full TTL.
 *
 * @param graceMillis how long the lease outlives the connection
 * @param number the client's number for the keep-alive stream, which is larger for each later stream of the lease
 * @param closedByClient see {@link io.mandate.etcdapi.CallAttributes#CLOSED_BY_CLIENT}
 */
public record ConnectionBinding(long graceMillis, long number, BooleanSupplier closedByClient) {}
