package io.mandate.server.etcd.lease;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseKeepAliveResponse;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.RequireLeaderStreams;
import io.mandate.server.memory.Allowance;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One stream of renewals. Several may be in flight; they are answered in the order of arrival. No more requests are
 * read from a client that does not read its responses or has too many renewals in flight.
 */
public final class KeepAliveCall implements StreamObserver<LeaseKeepAliveRequest>, RequireLeaderStreams.Stream {
    /** Renewals in flight on one stream; enough for a process that shares one stream among many thousand leases. */
    private static final int IN_FLIGHT_MAX = 1_024;

    /**
     * The renewals that a stream may always have in flight. Its window grows if it uses them all and the node has the
     * memory.
     */
    private static final int FREE_IN_FLIGHT = 8;

    private static final int RENEWAL_BYTES = 256;

    private final ServerCallStreamObserver<LeaseKeepAliveResponse> responses;
    private final Function<LeaseKeepAliveRequest, CompletableFuture<LeaseKeepAliveResponse>> renew;
    private final Deque<CompletableFuture<LeaseKeepAliveResponse>> inFlight = new ArrayDeque<>();
    private final Allowance memory;
    private int window = FREE_IN_FLIGHT;
    private boolean halfClosed;
    private boolean ended;

    public KeepAliveCall(
            ServerCallStreamObserver<LeaseKeepAliveResponse> responses,
            Function<LeaseKeepAliveRequest, CompletableFuture<LeaseKeepAliveResponse>> renew,
            Allowance memory) {
        this.memory = memory;
        this.responses = responses;
        this.renew = renew;
    }

    public KeepAliveCall open() {
        return open(() -> {});
    }

    /** @param cancelled runs if the client cancels the stream, or its connection ends */
    KeepAliveCall open(Runnable cancelled) {
        responses.disableAutoRequest();
        responses.setOnCancelHandler(() -> {
            end();
            cancelled.run();
        });
        responses.setOnReadyHandler(this::sendCompleted);
        // While less than a quarter of the memory for renewals is in use, a stream gets the largest window at once,
        // which spares it the round trips of growing the window.
        int more = widen(IN_FLIGHT_MAX, memory.bytesMax() / 4);
        responses.request(FREE_IN_FLIGHT + more);
        return this;
    }

    /**
     * Grows the window to {@code wanted} renewals, unless the memory in use would then exceed {@code usedBytesMax}.
     * Returns the number of renewals by which the window has grown.
     */
    private synchronized int widen(int wanted, long usedBytesMax) {
        int more = Math.min(wanted, IN_FLIGHT_MAX) - window;
        long bytes = (long) more * RENEWAL_BYTES;
        if (ended || memory.usedBytes() + bytes > usedBytesMax) {
            return 0;
        }
        memory.add(bytes);
        window += more;
        return more;
    }

    private synchronized void end() {
        ended = true;
        memory.release((long) (window - FREE_IN_FLIGHT) * RENEWAL_BYTES);
        window = FREE_IN_FLIGHT;
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
        CompletableFuture<LeaseKeepAliveResponse> renewal = renew.apply(request);
        synchronized (this) {
            inFlight.addLast(renewal);
            int more = inFlight.size() < window ? 0 : widen(2 * window, memory.bytesMax());
            if (more > 0) {
                responses.request(more);
            }
        }
        renewal.whenComplete((done, failure) -> sendCompleted());
    }

    /** Sends the completed responses from the head of the queue, and requests as many messages. */
    private synchronized void sendCompleted() {
        int sent = 0;
        while (!ended && !inFlight.isEmpty() && inFlight.getFirst().isDone() && responses.isReady()) {
            send(inFlight.removeFirst());
            sent++;
        }
        if (!ended && halfClosed && inFlight.isEmpty()) {
            end();
            responses.onCompleted();
        } else if (!ended && sent > 0) {
            responses.request(sent);
        }
    }

    private void send(CompletableFuture<LeaseKeepAliveResponse> renewal) {
        try {
            responses.onNext(renewal.join());
        } catch (RuntimeException failed) {
            fail(EtcdErrors.of(failed));
        }
    }

    @Override
    public synchronized void fail(Status status) {
        if (!ended) {
            end();
            responses.onError(status.asRuntimeException());
        }
    }

    @Override
    public void onError(Throwable failure) {
        end();
    }

    @Override
    public void onCompleted() {
        synchronized (this) {
            halfClosed = true;
        }
        sendCompleted();
    }
}
