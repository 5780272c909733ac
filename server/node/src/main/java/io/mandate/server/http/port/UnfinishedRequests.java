package io.mandate.server.http.port;

import io.mandate.server.meter.Refusals;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory of requests that have begun to arrive and are not complete, over all connections of a port. Flow
 * control does not: a message may be larger than a window. Thread-safe.
 */
final class UnfinishedRequests {
    /**
     * The bytes of partly received requests that a connection may always hold, so that renewals and elections go on
     * during an attack.
     */
    private static final int CONNECTION_BYTES_FREE = 8 << 10;

    private final long bytesMax;
    private final Refusals refusals;
    private final AtomicLong bytes = new AtomicLong();

    UnfinishedRequests(long bytesMax, Refusals refusals) {
        this.bytesMax = bytesMax;
        this.refusals = refusals;
    }

    /** The share of one connection. Confined to its loop. */
    final class Share {
        private long own;

        /** Closes the connection if there is no room; the bytes are counted until they are released. */
        void add(ChannelHandlerContext context, long more) {
            own += more;
            if (bytes.addAndGet(more) > bytesMax
                    && more > 0
                    && own > CONNECTION_BYTES_FREE
                    && context.channel().isOpen()) {
                refusals.add(
                        Refusals.Kind.TOO_LARGE,
                        context.channel().remoteAddress(),
                        "unfinished requests of more than " + bytesMax + " bytes");
                context.close();
            }
        }

        void release(long fewer) {
            own -= fewer;
            bytes.addAndGet(-fewer);
        }

        void releaseAll() {
            release(own);
        }

        boolean isEmpty() {
            return own == 0;
        }
    }
}
