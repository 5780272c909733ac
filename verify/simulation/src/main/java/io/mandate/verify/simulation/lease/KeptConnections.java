package io.mandate.verify.simulation.lease;

import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.shared.Trace;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The store's side of the connections that leases are bound to. For emulated leases it answers which are closed, as
 * PostgreSQL does. Leases of its own it ends a grace after their connection was closed, as Mandate's store does.
 */
public final class KeptConnections {
    /** One connection. Its two sides can end at different times. */
    static final class Connection {
        final String name;
        final int incarnation;
        final Duration grace;
        /** When the store saw the holder's side close it. A restart of the store does not count. */
        long closedNanos = Long.MAX_VALUE;

        boolean openAtStore = true;
        /** The store's own lease that was renewed on it; 0 for none. */
        long leaseId;

        private Connection(String name, int incarnation, Duration grace) {
            this.name = name;
            this.incarnation = incarnation;
            this.grace = grace;
        }
    }

    private final SimulatedStore store;
    private final VirtualTime time;
    private final Trace trace;
    private final Map<String, Connection> byName = new LinkedHashMap<>();
    private final Map<Long, Connection> byLease = new HashMap<>();
    private int incarnation;

    public KeptConnections(SimulatedStore store, VirtualTime time, Trace trace) {
        this.store = store;
        this.time = time;
        this.trace = trace;
    }

    Connection accept(VirtualScheduler holder, Duration grace) {
        Connection connection = new Connection(holder + "/" + byName.size(), incarnation, grace);
        byName.put(connection.name, connection);
        trace.event("store", "accepts connection %s", connection.name);
        return connection;
    }

    /** Binds a lease of the store itself, and returns whether it lives. */
    boolean bind(long leaseId, Connection connection) {
        connection.leaseId = leaseId;
        byLease.put(leaseId, connection);
        return store.lives(leaseId);
    }

    void close(Connection connection) {
        if (connection.openAtStore) {
            trace.event("store", "sees connection %s closed", connection.name);
            connection.openAtStore = false;
            connection.closedNanos = time.nanos();
            time.after(connection.grace.toNanos(), () -> {
                if (byLease.remove(connection.leaseId, connection)) {
                    trace.event("store", "the grace of lease=%d is over", connection.leaseId);
                    store.operatorRevokes(connection.leaseId);
                }
            });
        }
    }

    void restart(Duration away) {
        store.goAway(away);
        incarnation++;
        byLease.clear();
        byName.values().forEach(connection -> connection.openAtStore = false);
    }

    Set<String> closedAmong(Set<String> names) {
        return names.stream()
                .map(name -> Objects.requireNonNull(byName.get(name), name))
                .filter(connection -> !connection.openAtStore && isOfThisIncarnation(connection))
                .map(connection -> connection.name)
                .collect(Collectors.toSet());
    }

    private boolean isOfThisIncarnation(Connection connection) {
        return connection.incarnation == incarnation;
    }
}
