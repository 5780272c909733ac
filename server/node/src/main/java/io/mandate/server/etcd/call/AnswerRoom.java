package io.mandate.server.etcd.call;

import io.grpc.Status;
import io.mandate.server.memory.Allowance;
import io.mandate.server.memory.AnswerLimits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Limits the heap that a node's responses take together, like a semaphore of bytes. A call reserves memory before it
 * builds a large response, and releases it when the client has read the response. A write's small response is charged
 * afterwards, and responses up to 1 KiB are not counted. If there is not enough, the call waits for a limited time, and
 * holds only its request meanwhile. Thread-safe.
 */
public final class AnswerRoom {
    private static final int WAITING_MAX = 10_000;

    /**
     * Large responses must leave a quarter of the memory free, so that a few clients that do not read cannot block all
     * others.
     */
    private static final int RESERVE_PARTS = 4;

    /** A response is large if it needs more than a sixteenth of the memory. */
    private static final int LARGE_PARTS = 16;

    private static final class Waiter {
        final long bytes;
        final CompletableFuture<Void> granted = new CompletableFuture<>();

        Waiter(long bytes) {
            this.bytes = bytes;
        }
    }

    private final AnswerLimits limits;
    private final Allowance allowance;
    private final ScheduledExecutorService scheduler;
    private final long waitMillisMax;
    private final Set<Waiter> waiting = new LinkedHashSet<>();

    public AnswerRoom(
            AnswerLimits limits, Allowance allowance, ScheduledExecutorService scheduler, long waitMillisMax) {
        this.limits = limits;
        this.allowance = allowance;
        this.scheduler = scheduler;
        this.waitMillisMax = waitMillisMax;
    }

    public AnswerLimits limits() {
        return limits;
    }

    public long bytesMax() {
        return allowance.bytesMax();
    }

    public synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    public boolean isFull() {
        return allowance.usedBytes() >= allowance.bytesMax();
    }

    /** Reserves bytes if they fit now. */
    public synchronized boolean tryReserve(long bytes) {
        long used = allowance.usedBytes();
        long max = allowance.bytesMax();
        boolean takesReserve = bytes > max / LARGE_PARTS && used > 0 && used + bytes > max - max / RESERVE_PARTS;
        return !takesReserve && allowance.tryReserve(bytes);
    }

    /**
     * Reserves bytes as soon as they fit. The future may complete on any thread, and fails with RESOURCE_EXHAUSTED if
     * they do not fit in time.
     */
    public CompletableFuture<Void> reserve(long bytes) {
        Waiter waiter = new Waiter(bytes);
        synchronized (this) {
            if (tryReserve(bytes)) {
                return CompletableFuture.completedFuture(null);
            }
            if (waiting.size() >= WAITING_MAX) {
                return CompletableFuture.failedFuture(noRoom(bytes));
            }
            waiting.add(waiter);
        }
        Future<?> timeout = scheduler.schedule(() -> giveUp(waiter), waitMillisMax, TimeUnit.MILLISECONDS);
        waiter.granted.whenComplete((granted, failure) -> timeout.cancel(false));
        return waiter.granted;
    }

    private void giveUp(Waiter waiter) {
        synchronized (this) {
            if (!waiting.remove(waiter)) {
                return;
            }
        }
        waiter.granted.completeExceptionally(noRoom(waiter.bytes));
    }

    private RuntimeException noRoom(long bytes) {
        return Status.RESOURCE_EXHAUSTED
                .withDescription("mandate: no room for an answer of up to " + bytes + " bytes: " + allowance.refusal())
                .asRuntimeException();
    }

    /**
     * Adjusts a reservation to the actual size of the response, and releases it when the call ends.
     *
     * @param reservedBytes 0 if nothing was reserved
     * @param answerBytes 0 if there is no answer
     */
    public void settle(Caller caller, long reservedBytes, long answerBytes) {
        long counted = answerBytes > AnswerLimits.UNCOUNTED_BYTES_MAX ? answerBytes : 0;
        if (counted > reservedBytes) {
            allowance.add(counted - reservedBytes);
        } else if (counted < reservedBytes) {
            release(reservedBytes - counted);
        }
        if (counted > 0) {
            caller.onEnd(() -> release(counted));
        }
    }

    public void release(long bytes) {
        List<Waiter> granted = new ArrayList<>(0);
        synchronized (this) {
            allowance.release(bytes);
            for (Iterator<Waiter> each = waiting.iterator(); each.hasNext() && !isFull(); ) {
                Waiter waiter = each.next();
                if (tryReserve(waiter.bytes)) {
                    each.remove();
                    granted.add(waiter);
                }
            }
        }
        granted.forEach(waiter -> waiter.granted.complete(null));
    }
}
