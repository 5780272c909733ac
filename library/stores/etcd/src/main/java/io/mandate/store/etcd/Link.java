package io.mandate.store.etcd;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.mandate.election.spi.retry.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A gRPC channel to one endpoint, which reconnects when all requests have been failing for a while. Thread-safe.
 *
 * <p>gRPC by itself keeps a connection as long as pings are answered, even by a member that has lost its quorum or that
 * the DNS name no longer points to. It also needs 13 seconds to notice a silent server, which is longer than most
 * leases, and waits forever for a server's first bytes. Reconnecting resolves the name again. Calls in flight stay on
 * the old connection, so a server that was only slow can still answer them.
 */
final class Link {
    /** How long requests must fail before a reconnect. It doubles each time, so that a slow handshake can finish. */
    private static final Backoff TIMEOUTS = Backoff.between(Duration.ofMillis(500), Duration.ofSeconds(8));

    /** After a connection has lasted this long, {@link #TIMEOUTS} starts again from its shortest value. */
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The minimum interval between resets of gRPC's reconnect backoff, so that a starting server is not flooded. */
    private static final long HURRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);

    private final int endpoint;
    private final ManagedChannel channel;
    private final Channel toGroup;
    private final LongSupplier nanoTime;
    private volatile long answeredNanos;

    // This field and the following ones are guarded by this object's lock.
    private int connection;
    private long connectedNanos;
    private long failingSinceNanos;
    private long hurriedNanos;
    private int reconnectsInARow;

    /**
     * Creates a link without connecting.
     *
     * @param endpoint the endpoint's index among the store's endpoints
     * @param group the Raft group to which every call goes; group 0 is not named in calls, because etcd has no groups
     */
    Link(int endpoint, ManagedChannel channel, int group, LongSupplier nanoTime) {
        this.endpoint = endpoint;
        this.channel = channel;
        this.toGroup = group == 0 ? channel : ClientInterceptors.intercept(channel, StoreMetadata.toGroup(group));
        this.nanoTime = nanoTime;
        this.connectedNanos = nanoTime.getAsLong();
        this.answeredNanos = connectedNanos;
        this.failingSinceNanos = connectedNanos;
        this.hurriedNanos = connectedNanos - HURRY_NANOS_MIN;
    }

    int endpoint() {
        return endpoint;
    }

    Channel channel() {
        return toGroup;
    }

    /** Returns the number of the current connection, which grows each time this class forces a reconnect. */
    synchronized int connection() {
        return connection;
    }

    /** Records that the store has answered a request on this channel. */
    void answered() {
        answeredNanos = nanoTime.getAsLong();
    }

    /**
     * Records that a request which was sent at this time has failed or is overdue, and forces a reconnect if requests
     * have been failing for long enough.
     */
    void failed(long sentNanos) {
        if (givesUp(sentNanos)) {
            channel.enterIdle();
        }
    }

    private synchronized boolean givesUp(long sentNanos) {
        long nowNanos = nanoTime.getAsLong();
        long trustedNanos = later(answeredNanos, connectedNanos);
        if (failingSinceNanos - trustedNanos <= 0) {
            failingSinceNanos = later(sentNanos, trustedNanos + 1);
        }
        if (nowNanos - connectedNanos > SETTLED_NANOS) {
            reconnectsInARow = 0;
        }
        if (sentNanos - trustedNanos < 0
                || nowNanos - failingSinceNanos
                        < TIMEOUTS.bound(reconnectsInARow).toNanos()) {
            return false;
        }
        reconnectsInARow++;
        connectedNanos = nowNanos;
        connection++;
        return true;
    }

    private static long later(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos > 0 ? oneNanos : otherNanos;
    }

    /** Resets the channel's reconnect backoff, which grows to two minutes while a server is down for a long time. */
    void connectSoon() {
        synchronized (this) {
            long nowNanos = nanoTime.getAsLong();
            if (nowNanos - hurriedNanos < HURRY_NANOS_MIN) {
                return;
            }
            hurriedNanos = nowNanos;
        }
        channel.resetConnectBackoff();
    }

    void close() {
        channel.shutdownNow();
    }
}
