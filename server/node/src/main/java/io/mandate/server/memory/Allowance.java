package io.mandate.server.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks how many bytes of one {@link Share} of the node's memory budget are in use. Callers reserve bytes before they
 * use them, and release them afterwards. Thread-safe.
 */
public final class Allowance {

    private final Share share;
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    Allowance(Share share, long bytesMax) {
        this.share = share;
        this.bytesMax = bytesMax;
    }

    /**
     * Reserves bytes until they are {@linkplain #release released}, or returns false if they do not fit. Anything fits
     * while nothing else is reserved, so that the largest request is served on the smallest heap, if alone.
     */
    public boolean tryReserve(long bytes) {
        while (true) {
            long before = used.get();
            if (before > 0 && bytes > bytesMax - before) {
                return false;
            }
            if (used.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
    }

    /** Counts bytes that are in memory already, whether they fit or not. */
    public void add(long bytes) {
        used.addAndGet(bytes);
    }

    public void release(long bytes) {
        used.addAndGet(-bytes);
    }

    public long usedBytes() {
        return used.get();
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** The bound and the remedy, for the refusal of what does not fit. */
    public String refusal() {
        return share.consumers + " may take " + bytesMax + " bytes of this node's memory: retry later, use another"
                + " node, or give it a larger heap (-Xmx in MANDATE_JAVA_OPTS)";
    }
}
