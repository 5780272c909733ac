package io.mandate.server.etcd.watch;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchCreateRequest.FilterType;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.HistoryQuery;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.Headers;
import io.mandate.server.etcd.call.LongAnswers;
import io.mandate.server.etcd.call.RequireLeaderStreams;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.ResponseTranslation;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.meter.Refusals;
import io.mandate.server.raft.Replica;
import io.mandate.server.watch.WatchHub;
import io.mandate.server.watch.WatchSink;
import io.mandate.server.watch.WatchSpec;
import io.mandate.server.watch.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One watch stream: assigns ids and translates the hub's notifications to messages. Requests arrive on the connection's
 * thread, notifications on the hub's; both send under this object's lock. While a client does not read its responses,
 * no requests are read from it.
 */
final class WatchCall implements StreamObserver<WatchRequest>, WatchSink, RequireLeaderStreams.Stream {
    private static final long NO_ID = -1;
    private static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";
    private static final String EMPTY_RANGE = "mvcc: watcher range is empty";

    private final ServerCallStreamObserver<WatchResponse> responses;
    private final Replica replica;
    private final Caller caller;
    private final Headers headers;
    private final int fragmentBytesMax;
    private final LongAnswers longAnswers;
    private final Refusals refusals;

    /** The ids in use. */
    private final Map<Long, Watched> watched = new ConcurrentHashMap<>();

    /**
     * The state of one watcher.
     *
     * @param fragments whether a large response may be split into fragments
     * @param revoked why the watcher gets no more events, such as that its user may no longer read the keys; empty
     *     while it is active
     * @param compactRevision the compacted revision that its cancellation reports; 0 if it reports none
     */
    private record Watched(KeyRange keys, boolean fragments, String revoked, long compactRevision) {}

    private @Nullable WatchStream stream;
    private long nextId;
    private boolean requestPending;
    private boolean ended;
    private volatile boolean isSendingLargeRevision;

    WatchCall(
            ServerCallStreamObserver<WatchResponse> responses,
            Replica replica,
            Caller caller,
            Headers headers,
            int fragmentBytesMax,
            LongAnswers longAnswers,
            Refusals refusals) {
        this.responses = responses;
        this.replica = replica;
        this.caller = caller;
        this.headers = headers;
        this.fragmentBytesMax = fragmentBytesMax;
        this.longAnswers = longAnswers;
        this.refusals = refusals;
    }

    void open(WatchHub hub) {
        WatchStream opened = hub.open(this);
        stream = opened;
        responses.disableAutoRequest();
        responses.setOnCancelHandler(this::close);
        responses.setOnCloseHandler(this::close); // the transport ends a stream whose long answer breaks off
        responses.setOnReadyHandler(() -> {
            opened.resumed();
            requestNext();
        });
        caller.onChange(() -> {
            watched.forEach(this::isAllowed);
            opened.resumed();
        });
        responses.request(1);
    }

    /**
     * Whether a watcher may still get events. If its user has lost the permission, this cancels the watcher, which then
     * gets no further event even if the permission is granted again.
     */
    private boolean isAllowed(long id, Watched watcher) {
        if (!watcher.revoked.isEmpty()) {
            return false;
        }
        Status refusal = caller.mayStillRead(watcher.keys);
        if (!refusal.isOk()) {
            revoke(id, watcher, refusal, 0);
        }
        return refusal.isOk();
    }

    private boolean revoke(long id, Watched watcher, Status reason, long compactRevision) {
        Watched revoked = new Watched(watcher.keys, watcher.fragments, EtcdErrors.asGoError(reason), compactRevision);
        boolean isRevoked = watched.replace(id, watcher, revoked);
        if (isRevoked) {
            Objects.requireNonNull(stream).cancel(id);
        }
        return isRevoked;
    }

    private void close() {
        WatchStream opened = stream;
        if (opened != null) {
            opened.close();
        }
    }

    private synchronized void requestNext() {
        if (requestPending && responses.isReady()) {
            requestPending = false;
            responses.request(1);
        }
    }

    @Override
    public void onNext(WatchRequest request) {
        WatchStream watches = Objects.requireNonNull(stream);
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> {
                authorizeAndCreate(watches, request.getCreateRequest()).whenComplete((done, failure) -> handled());
                return;
            }
            case CANCEL_REQUEST -> watches.cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> watches.requestProgress();
            case REQUESTUNION_NOT_SET -> {}
        }
        handled();
    }

    private void handled() {
        synchronized (this) {
            requestPending = true;
        }
        requestNext();
    }

    private CompletableFuture<?> authorizeAndCreate(WatchStream watches, WatchCreateRequest request) {
        KeyRange keys = new KeyRange(
                request.getKey().isEmpty()
                        ? Bytes.ZERO
                        : Bytes.owning(request.getKey().toByteArray()),
                Bytes.owning(request.getRangeEnd().toByteArray()));
        if (request.getStartRevision() < 0) {
            refuse(String.valueOf(EtcdErrors.COMPACTED.getDescription()));
            return CompletableFuture.completedFuture(null);
        }
        return caller.authorize(Requirement.read(keys)).whenComplete((version, failure) -> {
            Status status = failure == null ? Status.OK : EtcdErrors.of(failure);
            switch (status.getCode()) {
                case OK -> create(watches, keys, request);
                case UNAVAILABLE -> fail(status); // the client tries another node
                default -> refuse(EtcdErrors.asGoError(status));
            }
        });
    }

    private void create(WatchStream watches, KeyRange keys, WatchCreateRequest request) {
        if (keys.isEmpty()) {
            refuse(EMPTY_RANGE);
            return;
        }
        long id = request.getWatchId();
        if (id == 0) {
            while (watched.containsKey(nextId)) {
                nextId++;
            }
            id = nextId++;
        } else if (watched.containsKey(id)) {
            refuse(DUPLICATE_ID);
            return;
        }
        Watched watcher = new Watched(keys, request.getFragment(), "", 0);
        watched.put(id, watcher);
        WatchSpec spec = new WatchSpec(
                keys,
                request.getStartRevision(),
                request.getPrevKv(),
                !request.getFiltersList().contains(FilterType.NOPUT),
                !request.getFiltersList().contains(FilterType.NODELETE),
                request.getProgressNotify());
        if (!watches.create(id, spec)) {
            watched.remove(id);
            String reason = EtcdErrors.TOO_MANY_REQUESTS.getDescription() + ": a stream may have "
                    + watches.limits().watchersPerStreamMax() + " watchers and this node "
                    + watches.limits().watchersMax() + ", in " + watches.watcherBytesMax()
                    + " bytes of its memory: cancel some, use another node, or give it a larger heap";
            refusals.add(Refusals.Kind.TOO_MANY_REQUESTS, null, reason);
            refuse(reason);
        } else if (!watched.getOrDefault(id, watcher).revoked.isEmpty()) {
            watches.cancel(id); // revoked before the hub knew it
        }
    }

    /** Reports a watcher that was not created. */
    private void refuse(String reason) {
        send(WatchResponse.newBuilder()
                .setHeader(headers.at(replica.keyspace().revision()))
                .setWatchId(NO_ID)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
    }

    private synchronized void send(WatchResponse response) {
        if (!ended && !responses.isCancelled()) {
            responses.onNext(response);
        }
    }

    @Override
    public void onError(Throwable failure) {
        close();
    }

    /** A half-closed stream still delivers events until the client cancels it, as with etcd. */
    @Override
    public void onCompleted() {}

    @Override
    public void fail(Status status) {
        close();
        synchronized (this) {
            if (!ended) {
                ended = true;
                responses.onError(status.asRuntimeException());
            }
        }
    }

    @Override
    public boolean isReady() {
        return !isSendingLargeRevision && responses.isReady() && caller.isUpToDate();
    }

    @Override
    public void created(long watchId, long storeRevision) {
        send(WatchResponse.newBuilder()
                .setHeader(headers.at(storeRevision))
                .setWatchId(watchId)
                .setCreated(true)
                .build());
    }

    @Override
    public void events(long watchId, long revision, List<Event> events) {
        Watched watcher = watched.get(watchId);
        if (watcher == null || !isAllowed(watchId, watcher)) {
            return;
        }
        WatchResponse.Builder response =
                WatchResponse.newBuilder().setHeader(headers.at(revision)).setWatchId(watchId);
        events.forEach(event -> response.addEvents(ResponseTranslation.event(event)));
        WatchResponse complete = response.build();
        if (watcher.fragments && complete.getSerializedSize() > fragmentBytesMax) {
            sendFragments(complete);
        } else {
            send(complete);
        }
    }

    /** Splits a message between events; a single event is never split. */
    private void sendFragments(WatchResponse complete) {
        List<WatchResponse.Builder> fragments = new ArrayList<>();
        long bytes = Long.MAX_VALUE;
        for (io.mandate.etcdapi.Event event : complete.getEventsList()) {
            int size = event.getSerializedSize();
            if (fragments.isEmpty() || bytes + size > fragmentBytesMax) {
                fragments.add(complete.toBuilder().clearEvents().setFragment(true));
                bytes = 0;
            }
            fragments.getLast().addEvents(event);
            bytes += size;
        }
        fragments.getLast().setFragment(false);
        fragments.forEach(fragment -> send(fragment.build()));
    }

    @Override
    public boolean sendsLargeRevision(long watchId, long revision, HistoryQuery query) {
        Watched watcher = watched.get(watchId);
        if (watcher == null || !isAllowed(watchId, watcher)) {
            return true; // it is being cancelled
        }
        isSendingLargeRevision = true;
        long bytesMax = watcher.fragments ? fragmentBytesMax : Long.MAX_VALUE;
        longAnswers
                .read(
                        caller,
                        revision - 1,
                        keyspace -> LongEvents.of(
                                WatchResponse.newBuilder()
                                        .setHeader(headers.at(keyspace.revision()))
                                        .setWatchId(watchId)
                                        .build(),
                                keyspace.eventsOf(revision, query),
                                bytesMax))
                .thenCompose(answer -> sendLong(watchId, watcher, answer))
                .exceptionally(EtcdErrors::of)
                .thenAccept(status -> {
                    // Every etcd client knows what to do about a compaction: read again, and watch from there.
                    if (!status.isOk()
                            && !caller.hasLeft()
                            && isCurrent(watchId, watcher)
                            && revoke(watchId, watcher, status, revision + 1)) {
                        refusals.addIfOverLimit(
                                status.getCode() == Status.Code.RESOURCE_EXHAUSTED, status.getDescription(), null);
                    }
                    isSendingLargeRevision = false;
                    Objects.requireNonNull(stream).resumed();
                    requestNext();
                });
        return true;
    }

    /**
     * Whether the id still belongs to this very watcher. It compares by identity, because a client may have cancelled
     * the watcher and reused its id for an equal one.
     */
    @SuppressWarnings("ReferenceEquality")
    private boolean isCurrent(long watchId, Watched watcher) {
        return watched.get(watchId) == watcher;
    }

    private synchronized CompletionStage<Status> sendLong(long watchId, Watched watcher, LongAnswer answer) {
        if (ended || responses.isCancelled() || !isCurrent(watchId, watcher) || !isAllowed(watchId, watcher)) {
            answer.abort("the watcher is cancelled");
            return CompletableFuture.completedFuture(Status.OK);
        }
        LongAnswers.send(answer, responses);
        return answer.ended()
                .thenApply(end -> answer.failure() == null
                        ? Status.OK
                        : Status.RESOURCE_EXHAUSTED.withDescription("mandate: " + answer.failure()));
    }

    @Override
    public void progress(long watchId, long revision) {
        Watched watcher = watched.get(watchId);
        if (watcher != null && !watcher.revoked.isEmpty()) {
            return; // it has missed events
        }
        send(WatchResponse.newBuilder()
                .setHeader(headers.at(revision))
                .setWatchId(watchId)
                .build());
    }

    @Override
    public void streamProgress(long revision) {
        if (watched.values().stream().allMatch(watcher -> watcher.revoked.isEmpty())) {
            progress(NO_ID, revision);
        }
    }

    @Override
    public void canceled(long watchId, long storeRevision) {
        Watched watcher = watched.remove(watchId);
        send(WatchResponse.newBuilder()
                .setCancelReason(watcher == null ? "" : watcher.revoked)
                .setCompactRevision(watcher == null ? 0 : watcher.compactRevision)
                .setHeader(headers.at(storeRevision))
                .setWatchId(watchId)
                .setCanceled(true)
                .build());
    }

    @Override
    public void compacted(long watchId, long compactedRevision) {
        watched.remove(watchId);
        send(WatchResponse.newBuilder()
                .setHeader(headers.at(0))
                .setWatchId(watchId)
                .setCanceled(true)
                .setCompactRevision(compactedRevision)
                .build());
    }
}
