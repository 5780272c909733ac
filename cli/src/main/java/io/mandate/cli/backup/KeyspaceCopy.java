package io.mandate.cli.backup;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.mandate.cli.client.Keys;
import io.mandate.cli.client.MemberFailure;
import io.mandate.cli.client.ResumingWatch;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.support.Progress;
import io.mandate.etcdapi.Event;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchProgressRequest;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.store.etcd.EtcdSecurity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range at one revision, page by page, and watches it from there. The copy is level when it has reached a
 * revision that the source had after the last time; progress notifications show that also while other keys change.
 * Confined to one thread.
 */
final class KeyspaceCopy {
    /** At most 150 MB. */
    private static final int PAGE_KEYS = 100;

    private static final long ROUND_MILLIS = 500;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    private final StoreClient source;
    private final Keys.WireRange keys;
    private final CopyWriter writer;
    private final Consumer<String> notices;

    /** Up to this revision of the source everything is written. */
    private long reached;

    private long lastLevel;

    KeyspaceCopy(StoreClient source, Keys.WireRange keys, CopyWriter writer, Consumer<String> notices) {
        this.source = source;
        this.keys = keys;
        this.writer = writer;
        this.notices = notices;
    }

    /**
     * Copies the range, and then its changes.
     *
     * @param progress shows the first part, and is closed after it
     * @param level gets the revision whenever the copy is level with a new one, and returns whether to go on
     */
    void run(Progress progress, LongPredicate level) throws InterruptedException {
        try (progress) {
            copyRange(progress);
        }
        while (true) {
            BlockingClientCall<WatchRequest, WatchResponse> watch = ClientCalls.blockingBidiStreamingCall(
                    ClientInterceptors.intercept(
                            source.awaitAble(true, notices).channel(), StoreClient.requiringLeader()),
                    WatchGrpc.getWatchMethod(),
                    CallOptions.DEFAULT);
            try {
                follow(watch, level);
                return;
            } catch (StatusException broken) {
                if (!ResumingWatch.isWorthResuming(broken.getStatus())
                        && broken.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED) {
                    throw broken.getStatus().asRuntimeException();
                }
                notices.accept(
                        "copy interrupted after revision " + reached + ": " + MemberFailure.words(broken.getStatus()));
                TimeUnit.MILLISECONDS.sleep(ROUND_MILLIS);
            } finally {
                watch.cancel("the copy has left this member", null);
            }
        }
    }

    private void copyRange(Progress progress) {
        long copied = 0;
        RangeRequest.Builder next = RangeRequest.newBuilder()
                .setKey(keys.key())
                .setRangeEnd(keys.rangeEnd())
                .setLimit(PAGE_KEYS);
        RangeResponse page;
        do {
            page = source.read(
                    KVGrpc.getRangeMethod(), next.setRevision(reached).build());
            reached = reached == 0 ? page.getHeader().getRevision() : reached;
            writer.write(page.getKvsList().stream()
                    .map(kv -> Event.newBuilder().setKv(kv).build())
                    .toList());
            page.getKvsList().forEach(kv -> next.setKey(kv.getKey().concat(ZERO)));
            // A page counts the keys from its first one on.
            progress.count("copying", copied + page.getKvsCount(), copied + page.getCount(), "keys");
            copied += page.getKvsCount();
        } while (page.getMore());
    }

    private void follow(BlockingClientCall<WatchRequest, WatchResponse> watch, LongPredicate level)
            throws InterruptedException, StatusException {
        // From a revision that exists: a watcher of a future one gets no progress.
        watch.write(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(keys.key())
                        .setRangeEnd(keys.rangeEnd())
                        .setStartRevision(reached))
                .build());
        while (true) {
            long goal = sourceRevision();
            do {
                watch.write(PROGRESS);
                takeForOneRound(watch);
            } while (reached < goal);
            if (reached > lastLevel && !level.test(reached)) {
                return;
            }
            lastLevel = reached;
        }
    }

    private long sourceRevision() throws StatusException {
        try {
            return source.read(
                            KVGrpc.getRangeMethod(),
                            RangeRequest.newBuilder()
                                    .setKey(keys.key())
                                    .setCountOnly(true)
                                    .build())
                    .getHeader()
                    .getRevision();
        } catch (StatusRuntimeException failed) {
            throw failed.getStatus().asException();
        }
    }

    private void takeForOneRound(BlockingClientCall<WatchRequest, WatchResponse> watch)
            throws InterruptedException, StatusException {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ROUND_MILLIS);
        List<Event> events = new ArrayList<>();
        long received = reached;
        try {
            while (System.nanoTime() - endNanos < 0 && events.size() < 10 * PAGE_KEYS) {
                received = Math.max(
                        received, take(watch.read(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS), events));
            }
        } catch (TimeoutException roundIsOver) {
            // nothing more has changed
        }
        writer.write(events);

        reached = received;
    }

    /** Adds the new events of a response; returns the revision up to which all have come. */
    private long take(@Nullable WatchResponse response, List<Event> events) throws StatusException {
        if (response == null || (response.getCanceled() && EtcdSecurity.isTokenRefused(response.getCancelReason()))) {
            throw Status.UNAVAILABLE
                    .withDescription("the source ended the watch")
                    .asException();
        }
        if (response.getCanceled()) {
            throw Status.FAILED_PRECONDITION
                    .withDescription(
                            response.getCompactRevision() == 0
                                    ? response.getCancelReason()
                                    : "the source has compacted changes that were not copied: begin again"
                                            + " with --overwrite")
                    .asException();
        }
        if (response.getEventsCount() == 0) {
            return response.getCreated() ? reached : response.getHeader().getRevision();
        }
        response.getEventsList().stream()
                .filter(event -> event.getKv().getModRevision() > reached)
                .forEach(events::add);
        return response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
    }
}
