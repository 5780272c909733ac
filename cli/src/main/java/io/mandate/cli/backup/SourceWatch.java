package io.mandate.cli.backup;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.mandate.cli.client.StoreClient;
import io.mandate.etcdapi.Event;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchProgressRequest;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.store.etcd.EtcdSecurity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A watch on one member of a copy's source, which reports the changes after a revision. It is never resumed: when it
 * breaks, it throws a {@link SourceFailure}. Confined to one thread.
 */
final class SourceWatch implements AutoCloseable {
    /** The most bytes of changes that {@link #take} collects in memory. The last response may exceed the limit. */
    private static final int BYTES_MAX = 1 << 20;

    private static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    private final CopiedStore source;
    private final BlockingClientCall<WatchRequest, WatchResponse> call;

    /** Up to this revision all changes have been returned. */
    private long reached;

    /**
     * @param after the revision after which changes are reported. It must exist, because a watcher of a future revision
     *     gets no progress notifications
     */
    SourceWatch(CopiedStore source, Channel member, long after) {
        this.source = source;
        this.reached = after;
        this.call = ClientCalls.blockingBidiStreamingCall(
                ClientInterceptors.intercept(member, StoreClient.requiringLeader()),
                WatchGrpc.getWatchMethod(),
                CallOptions.DEFAULT);
    }

    void start() {
        send(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(source.keys().key())
                        .setRangeEnd(source.keys().rangeEnd())
                        .setStartRevision(reached)
                        .setFragment(true))
                .build());
    }

    long reached() {
        return reached;
    }

    /** Requests a progress notification, which advances {@link #reached} even if no watched key changes. */
    void requestProgress() {
        send(PROGRESS);
    }

    private void send(WatchRequest request) {
        try {
            call.write(request);
        } catch (StatusException broken) {
            throw new SourceFailure(broken.getStatus());
        } catch (InterruptedException interrupted) {
            throw cancelled();
        }
    }

    private static CancellationException cancelled() {
        Thread.currentThread().interrupt();
        return new CancellationException("interrupted");
    }

    /** Collects changes for the given time and returns them. Returns earlier if they reach {@link #BYTES_MAX}. */
    List<Event> take(long millis) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        List<Event> events = new ArrayList<>();
        try {
            for (long bytes = 0; bytes < BYTES_MAX && System.nanoTime() - endNanos < 0; ) {
                WatchResponse response = live(call.read(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
                add(response, events);
                bytes += response.getSerializedSize();
            }
        } catch (TimeoutException timeIsOver) {
            // nothing more has changed
        } catch (StatusException broken) {
            throw new SourceFailure(broken.getStatus());
        } catch (InterruptedException interrupted) {
            throw cancelled();
        }
        return events;
    }

    /**
     * Adds the new events of a response to the list. A fragment may end within a revision, so only the last fragment
     * advances {@link #reached}.
     */
    private void add(WatchResponse response, List<Event> events) {
        source.requireSameCluster(response.getHeader());
        response.getEventsList().stream()
                .filter(event -> event.getKv().getModRevision() > reached)
                .forEach(events::add);
        if (!response.getCreated() && !response.getFragment()) {
            int count = response.getEventsCount();
            reached = Math.max(
                    reached,
                    count == 0
                            ? response.getHeader().getRevision()
                            : response.getEvents(count - 1).getKv().getModRevision());
        }
    }

    /**
     * Returns the response, or throws if the watch has ended. The status is UNAVAILABLE if reading the keys again can
     * fix the failure, so that the copy retries.
     */
    private static WatchResponse live(@Nullable WatchResponse response) {
        if (response == null) {
            throw new SourceFailure(Status.UNAVAILABLE.withDescription("the source ended the watch"));
        }
        if (response.getCompactRevision() != 0) {
            throw new SourceFailure(
                    Status.UNAVAILABLE.withDescription("the source has compacted changes that were not copied"));
        }
        if (response.getCanceled()) {
            String reason = response.getCancelReason();
            boolean passes = EtcdSecurity.isTokenRefused(reason) || reason.contains("read the keys again");
            throw new SourceFailure((passes ? Status.UNAVAILABLE : Status.FAILED_PRECONDITION).withDescription(reason));
        }
        return response;
    }

    @Override
    public void close() {
        call.cancel("the copy has left this member", null);
    }
}
