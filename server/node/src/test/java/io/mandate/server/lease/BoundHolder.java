package io.mandate.server.lease;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** The connections of a lease in {@link LeaseSimulation}, and whether they let a leader end it before its TTL. */
final class BoundHolder {
    private static final class Connection {
        int renewalsUnderWay;
        /** The last term whose leader may have had a renewal on it. */
        long renewedTerm;

        long graceOverNanos = Long.MAX_VALUE;
    }

    final long graceMillis;
    private final long leaseId;
    private final LongSupplier term;
    private final List<Connection> connections = new ArrayList<>(List.of(new Connection()));
    /** By term: the latest connection on which its leader has acknowledged a renewal. */
    private final Map<Long, Integer> acknowledged = new HashMap<>();

    BoundHolder(long leaseId, long graceMillis, LongSupplier term) {
        this.leaseId = leaseId;
        this.graceMillis = graceMillis;
        this.term = term;
    }

    /** The number of the holder's connection. */
    int present() {
        return connections.size();
    }

    void reconnect() {
        connections.add(new Connection());
    }

    CompletableFuture<LeaseTime> renew(LeaseKeeper keeper, int number) {
        Connection connection = connections.get(number - 1);
        long sentTerm = term.getAsLong();
        connection.renewalsUnderWay++;
        return keeper.renewOn(leaseId, number).whenComplete((time, failure) -> {
            connection.renewalsUnderWay--;
            connection.renewedTerm = term.getAsLong();
            if (failure == null && !time.isNotFound() && connection.renewedTerm == sentTerm) {
                acknowledged.merge(sentTerm, number, Math::max);
            }
        });
    }

    /** Whether an earlier leader has acknowledged a renewal on a connection after all that were reported closed. */
    boolean reconnectedBefore(long leaderTerm) {
        return acknowledged.entrySet().stream()
                .filter(inTerm -> inTerm.getKey() < leaderTerm)
                .anyMatch(inTerm -> connections.stream()
                        .skip(inTerm.getValue() - 1)
                        .allMatch(connection -> connection.graceOverNanos == Long.MAX_VALUE));
    }

    void reportedClosed(int number, long nowNanos) {
        Connection connection = connections.get(number - 1);
        connection.graceOverNanos = Math.min(connection.graceOverNanos, nowNanos + graceMillis * 1_000_000);
    }

    /** The grace of a connection is over, on which this leader has had a renewal, and none on a later one. */
    boolean mayEndEarly(long leaderTerm, long nowNanos) {
        return connections.stream()
                .skip(acknowledged.getOrDefault(leaderTerm, 1) - 1)
                .filter(connection -> connection.renewalsUnderWay > 0 || connection.renewedTerm >= leaderTerm)
                .anyMatch(connection -> connection.graceOverNanos <= nowNanos);
    }
}
