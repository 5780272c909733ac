package io.mandate.server.http.call;

import io.mandate.server.memory.Allowance;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the heap that requests in progress take. A request that does not fit waits unparsed in its network buffers,
 * outside the heap, until others have been answered. The queue is first in, first out, so small requests do not starve
 * a large one. Thread-safe.
 */
final class RequestQueue {

    enum Admission {
        NOW,
        LATER,
        REFUSED
    }

    /** The place of one request. Guarded by the queue. */
    static final class Ticket {
        private final long wireBytes;
        private final Runnable admitted;
        private long heapBytes;
        private boolean onHeap;

        /**
         * Creates a ticket.
         *
         * @param admitted runs when a request that had to wait is admitted. It runs on any thread and under a lock, so
         *     it must only pass the work to another thread
         */
        Ticket(long wireBytes, long heapBytes, Runnable admitted) {
            this.wireBytes = wireBytes;
            this.heapBytes = heapBytes;
            this.admitted = admitted;
        }
    }

    private final Allowance inProgress;
    private final Allowance waitingBytes;
    private final Set<Ticket> waiting = new LinkedHashSet<>();

    RequestQueue(MemoryBudget budget) {
        this.inProgress = budget.allowance(Share.REQUESTS);
        this.waitingBytes = budget.allowance(Share.WAITING);
    }

    synchronized Admission enter(Ticket ticket) {
        if (waiting.isEmpty() && inProgress.tryReserve(ticket.heapBytes)) {
            ticket.onHeap = true;
            return Admission.NOW;
        }
        if (!waitingBytes.tryReserve(ticket.wireBytes)) {
            return Admission.REFUSED;
        }
        waiting.add(ticket);
        return Admission.LATER;
    }

    /** Charges further heap to an admitted request that turns out to need more than its encoded size suggested. */
    synchronized void grow(Ticket ticket, long heapBytes) {
        if (ticket.onHeap) {
            ticket.heapBytes += heapBytes;
            inProgress.add(heapBytes);
        }
    }

    /** The request is answered or cancelled. Idempotent. */
    synchronized void leave(Ticket ticket) {
        if (ticket.onHeap) {
            ticket.onHeap = false;
            inProgress.release(ticket.heapBytes);
        } else if (waiting.remove(ticket)) {
            waitingBytes.release(ticket.wireBytes);
        }
        while (!waiting.isEmpty()) {
            Iterator<Ticket> inOrder = waiting.iterator();
            Ticket first = inOrder.next();
            if (!inProgress.tryReserve(first.heapBytes)) {
                return;
            }
            inOrder.remove();
            waitingBytes.release(first.wireBytes);
            first.onHeap = true;
            first.admitted.run();
        }
    }

    String refusal() {
        return waitingBytes.refusal();
    }
}
