package io.mandate.store.etcd;

import com.google.protobuf.ByteString;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.Watch;
import io.mandate.etcdapi.WatchCancelRequest;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Multiplexes all watches of a store on one etcd {@code Watch} stream, and creates them again on a new stream when that
 * one breaks. Callbacks run without a lock held. Thread-safe.
 */
final class Watches implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watches.class);

    private static final int WATCHES_MAX = 100_000;

    /**
     * Limits the unconfirmed watch creations. After an outage, all clients create their watches again and read the
     * watched keys, and this limit lets the server set the pace.
     */
    static final int CREATING_MAX = 128;

    private static final Backoff RETRIES = Backoff.between(Duration.ofMillis(50), Duration.ofMillis(3_200));

    /** The timeout for a stream's first response. Pings do not detect a connection that has never responded. */
    private static final long OPEN_SECONDS_MAX = 10;

    private final Endpoints endpoints;
    private final Events events = new Events();
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, Watched> watches = new ConcurrentHashMap<>();

    // This field and the following ones are accessed only inside {@link Events#handle}.
    private @Nullable Stream stream;
    private int failuresInARow;
    private boolean closed;

    /**
     * A watched range of keys.
     *
     * @param changed receives the keys that changed, or an empty set if any key may have changed
     */
    private record Watched(ByteString prefix, ByteString end, Consumer<Set<String>> changed) {}

    Watches(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    Watch add(ByteString prefix, ByteString end, Consumer<Set<String>> changed) {
        if (watches.size() >= WATCHES_MAX) {
            throw new IllegalStateException("more than " + WATCHES_MAX + " watches on the store at " + endpoints.name()
                    + ": close some, or spread them over several stores");
        }
        long id = ids.incrementAndGet();
        events.handle(() -> {
            watches.put(id, new Watched(prefix, end, changed));
            if (stream == null) {
                open();
            } else {
                stream.create(List.of(id));
            }
        });
        return () -> events.handle(() -> {
            if (watches.remove(id) != null && stream != null) {
                stream.cancel(id);
            }
        });
    }

    private void open() {
        if (closed || stream != null || watches.isEmpty()) {
            return;
        }
        Stream opened = new Stream(endpoints.current(Endpoints.Lane.KEYS));
        stream = opened;
        opened.open();
        opened.create(watches.keySet());
    }

    private void later(long pauseMillis, Runnable event) {
        CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS).execute(() -> events.handle(event));
    }

    @Override
    public void close() {
        events.handle(() -> {
            closed = true;
            watches.clear();
            if (stream != null) {
                stream.end();
            }
        });
    }

    private final class Stream implements ClientResponseObserver<WatchRequest, WatchResponse> {
        private final Link link;
        private final Set<Long> unsent = new LinkedHashSet<>();

        /**
         * The watches whose creation is not confirmed yet. A refusal does not name its watch, so those that remain here
         * after all responses have arrived are the refused ones.
         */
        private final Set<Long> unconfirmed = new HashSet<>();

        private int creating;
        private boolean hasAnswered;
        private @Nullable ClientCallStreamObserver<WatchRequest> requests;

        Stream(Link link) {
            this.link = link;
        }

        void open() {
            long sentNanos = System.nanoTime();
            WatchGrpc.newStub(link.channel())
                    .withInterceptors(StoreMetadata.requiringLeader())
                    .watch(this);
            later(TimeUnit.SECONDS.toMillis(OPEN_SECONDS_MAX), () -> {
                if (stream == this && !hasAnswered) {
                    link.failed(sentNanos);
                    end();
                }
            });
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<WatchRequest> requestStream) {
            requests = requestStream;
        }

        void create(Collection<Long> watchIds) {
            unsent.addAll(watchIds);
            for (Iterator<Long> next = unsent.iterator(); next.hasNext() && creating < CREATING_MAX; next.remove()) {
                long id = next.next();
                Watched watched = watches.get(id);
                if (watched != null) {
                    creating++;
                    unconfirmed.add(id);
                    send(WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder()
                                    .setKey(watched.prefix())
                                    .setRangeEnd(watched.end())
                                    .setWatchId(id)));
                }
            }
        }

        /** Creates watches again after a refusal or a compaction. Starting at the current revision is enough. */
        private void createLater(List<Long> watchIds) {
            later(RETRIES.pause(Integer.MAX_VALUE, ThreadLocalRandom.current()).toMillis(), () -> {
                if (stream == this) {
                    create(watchIds);
                }
            });
        }

        void cancel(long id) {
            if (!unsent.remove(id)) {
                send(WatchRequest.newBuilder()
                        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
            }
        }

        private void send(WatchRequest.Builder request) {
            Objects.requireNonNull(requests).onNext(request.build());
        }

        /** Ends the stream, and opens the next one after a pause. */
        void end() {
            Objects.requireNonNull(requests).cancel("closed", null);
            broken("it was ended here");
        }

        private void broken(@Nullable String cause) {
            if (stream != this) {
                return;
            }
            stream = null;
            if (!closed) {
                endpoints.leave(link);
                LOG.debug(
                        "watch-stream-broken store=\"{}\" cause=\"{}\"",
                        LogText.escaped(endpoints.name()),
                        LogText.escaped(cause));
                later(
                        RETRIES.pause(failuresInARow++, ThreadLocalRandom.current())
                                .toMillis(),
                        Watches.this::open);
            }
        }

        private void receive(WatchResponse response) {
            if (stream != this) {
                return;
            }
            if (response.getCanceled() && EtcdSecurity.isTokenRefused(response.getCancelReason())) {
                end(); // the next stream has another token
                return;
            }
            hasAnswered = true;
            failuresInARow = 0;
            if (response.getCreated()) {
                answeredCreation(response.getWatchId());
            }
            Watched watched = watches.get(response.getWatchId());
            if (watched == null) {
                return;
            }
            Set<String> keys = response.getEventsList().stream()
                    .map(event -> event.getKv().getKey().toStringUtf8())
                    .collect(Collectors.toSet());
            if (response.getCanceled()) {
                createLater(List.of(response.getWatchId()));
            } else if (response.getCreated() || !keys.isEmpty()) {
                events.afterwards(() -> watched.changed().accept(keys));
            }
        }

        private void answeredCreation(long id) {
            creating--;
            unconfirmed.remove(id);
            create(List.of());
            if (creating == 0 && !unconfirmed.isEmpty()) {
                createLater(List.copyOf(unconfirmed));
                unconfirmed.clear();
            }
        }

        @Override
        public void onNext(WatchResponse response) {
            events.handle(() -> receive(response));
        }

        @Override
        public void onError(Throwable failure) {
            events.handle(() -> {
                if (stream == this) {
                    link.failed(System.nanoTime());
                }
                broken(failure.getMessage());
            });
        }

        @Override
        public void onCompleted() {
            events.handle(() -> broken("the store ended the stream"));
        }
    }
}
