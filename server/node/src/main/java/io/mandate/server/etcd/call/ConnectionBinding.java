package io.mandate.server.etcd.call;

import java.util.function.BooleanSupplier;

/**
 * A client's wish that its lease ends with the connection of its renewals.
 *
 * @param graceMillis how long the lease outlives the connection
 * @param number larger for each stream of the lease
 * @param closedByClient see {@link io.mandate.etcdapi.CallAttributes#CLOSED_BY_CLIENT}
 */
public record ConnectionBinding(long graceMillis, long number, BooleanSupplier closedByClient) {}
