package io.mandate.cli.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.etcdapi.Event;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.store.etcd.EtcdSecurity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A watch that resumes when its gRPC stream breaks. It knows the first revision that it has not received, and resumes
 * there, at the same member or another. Its streams require a leader, so a member that loses its leader ends them
 * instead of falling silent.
 *
 * <p>A revision counts as received when all its events have arrived. The store may send them in fragments. The events
 * of a revision that can continue in the next fragment are held back until that fragment has arrived, and dropped if
 * the stream breaks before. So the caller gets each revision whole, once, and without gaps. Confined to one thread.
 */
public final class ResumingWatch {
    /** etcd's Watch method as a server stream: one request, and an unbounded number of responses. */
    private static final MethodDescriptor<WatchRequest, WatchResponse> WATCH = WatchGrpc.getWatchMethod().toBuilder()
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .build();

    /** The pauses before a watch resumes. They prevent a busy loop when streams break as soon as they are opened. */
    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(50), Duration.ofSeconds(1));

    private final StoreClient client;
    private final Keys.WireRange keys;
    private final Consumer<String> notices;
    private final List<Event> incomplete = new ArrayList<>();

    /** The first revision that has not been received whole; 0 to begin with the next change. */
    private long next;

    private int pausesInARow;
    private boolean finished;

    /**
     * Prepares a watch.
     *
     * @param revision the first revision to report, or 0 for changes from now on
     * @param notices receives a line when the watch waits, is interrupted, or resumes
     */
    public ResumingWatch(StoreClient client, Keys.WireRange keys, long revision, Consumer<String> notices) {
        this.client = client;
        this.keys = keys;
        this.next = revision;
        this.notices = notices;
    }

    /**
     * Watches until {@code events} returns false.
     *
     * @param events receives each event and returns whether to continue
     * @throws StatusRuntimeException if no member can be reached at the start; OUT_OF_RANGE if the next revision has
     *     been compacted; or the store's refusal
     */
    public void run(Predicate<Event> events) {
        boolean begun = false;
        boolean waited = false;
        while (!finished) {
            boolean[] unable = new boolean[1];
            StoreClient.Member member = client.awaitAble(begun, why -> {
                unable[0] = true;
                notices.accept("watch is waiting for a member that can serve it: " + why);
            });
            waited |= unable[0];
            if (waited) {
                notices.accept("watch resumed at " + member.address() + from());
            }
            begun = true;
            try {
                listen(member.channel(), events);
            } catch (StatusRuntimeException broken) {
                if (!isWorthResuming(broken.getStatus())) {
                    throw broken;
                }
                incomplete.clear();
                waited = true;
                notices.accept(
                        "watch interrupted at " + member.address() + ": " + MemberFailure.words(broken.getStatus()));
                pause();
            }
        }
    }

    private String from() {
        return next == 0 ? "" : " from revision " + next;
    }

    private void listen(Channel channel, Predicate<Event> events) {
        Iterator<WatchResponse> responses = ClientCalls.blockingServerStreamingCall(
                ClientInterceptors.intercept(channel, StoreClient.requiringLeader()),
                WATCH,
                CallOptions.DEFAULT,
                WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(keys.key())
                                .setRangeEnd(keys.rangeEnd())
                                .setStartRevision(next)
                                .setFragment(true)
                                .setProgressNotify(true))
                        .build());
        while (!finished && responses.hasNext()) {
            take(responses.next(), events);
        }
        if (!finished) {
            throw Status.UNAVAILABLE
                    .withDescription("the store ended the watch")
                    .asRuntimeException();
        }
    }

    private void take(WatchResponse response, Predicate<Event> events) {
        if (response.getCanceled()) {
            throw canceled(response);
        }
        pausesInARow = 0;
        if (response.getCreated()) {
            if (next == 0) {
                next = response.getHeader().getRevision() + 1;
            }
            return;
        }
        if (response.getEventsCount() == 0 && !response.getFragment()) {
            // This is a progress notification: no event up to its revision concerns the watched keys. Resume after that
            // revision, so that a compaction up to it does no harm.
            next = Math.max(next, response.getHeader().getRevision() + 1);
            return;
        }
        incomplete.addAll(response.getEventsList());
        giveWhole(response.getFragment(), events);
    }

    /**
     * Passes the buffered events of all complete revisions to the caller.
     *
     * @param goesOn whether more events of the last revision may follow
     */
    private void giveWhole(boolean goesOn, Predicate<Event> events) {
        long last = incomplete.getLast().getKv().getModRevision();
        List<Event> whole = goesOn
                ? incomplete.stream()
                        .filter(event -> event.getKv().getModRevision() < last)
                        .toList()
                : List.copyOf(incomplete);
        incomplete.subList(0, whole.size()).clear();
        next = Math.max(next, goesOn ? last : last + 1);
        for (Event event : whole) {
            if (!events.test(event)) {
                finished = true;
                return;
            }
        }
    }

    private StatusRuntimeException canceled(WatchResponse response) {
        if (response.getCompactRevision() > 0) {
            return Status.OUT_OF_RANGE
                    .withDescription("revision " + next + " has been compacted: history begins at "
                            + response.getCompactRevision() + "; read the keys, and continue from there with --rev "
                            + response.getCompactRevision())
                    .asRuntimeException();
        }
        String reason = response.getCancelReason();
        return reason.isEmpty() || reason.contains("no leader") || EtcdSecurity.isTokenRefused(reason)
                ? Status.UNAVAILABLE
                        .withDescription(reason.isEmpty() ? "the store cancelled the watch" : reason)
                        .asRuntimeException()
                : Status.FAILED_PRECONDITION.withDescription(reason).asRuntimeException();
    }

    /**
     * Whether a watch that failed with this status should be resumed. That is so for the statuses that etcd's own
     * client retries, and for the status of a server which is stopping.
     */
    public static boolean isWorthResuming(Status status) {
        return switch (status.getCode()) {
            case UNAVAILABLE, INTERNAL, CANCELLED -> true;
            default -> false;
        };
    }

    private void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSES.bound(pausesInARow++).toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw Status.ABORTED.withDescription("interrupted").asRuntimeException();
        }
    }
}
