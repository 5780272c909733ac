package io.mandate.server.http.port;

import io.mandate.server.http.call.CallConnection;
import io.mandate.server.meter.Labels;
import io.mandate.server.meter.TextMetrics;
import io.netty.channel.Channel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Tracks the open connections, and refuses those beyond the limit. Thread-safe. */
final class OpenConnections {
    /**
     * The connections beyond the limit that only monitoring addresses admit. A supervisor would otherwise kill a node
     * that works, because its clients leave no room for the probes.
     */
    private static final int SPARE_FOR_MONITORS = 40;

    private final int max;
    private final AtomicInteger count = new AtomicInteger();
    private final Set<Channel> open = ConcurrentHashMap.newKeySet();
    private final LongAdder refused;

    OpenConnections(int max, TextMetrics metrics) {
        this.max = max;
        metrics.gauge("mandate_client_connections", "Open connections of clients.", Labels.NONE, count::get);
        this.refused = metrics.counter(
                "mandate_client_connections_refused_total", "Connections beyond the limit.", Labels.NONE);
    }

    /** Adds the connection until it closes; false if the limit is reached. */
    boolean admit(Channel connection, boolean isOfMonitor) {
        if (count.incrementAndGet() > max + (isOfMonitor ? SPARE_FOR_MONITORS : 0)) {
            count.decrementAndGet();
            refused.increment();
            return false;
        }
        open.add(connection);
        connection.closeFuture().addListener(closed -> {
            open.remove(connection);
            count.decrementAndGet();
        });
        return true;
    }

    /** Counts a connection that was refused before it reached {@link #admit}. */
    void countRefusal() {
        refused.increment();
    }

    /**
     * Closes every connection at the transport. Clients then see a lost connection, and retry on another node. gRPC's
     * own shutdown would cancel the calls, and etcd's clients do not resume a watch that ended with CANCELLED.
     */
    void closeAll() {
        open.forEach(CallConnection::close);
    }
}
