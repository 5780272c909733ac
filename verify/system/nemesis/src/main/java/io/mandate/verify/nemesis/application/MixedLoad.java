package io.mandate.verify.nemesis.application;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Clients that write, read, delete, watch, and abandon leases, each time on a new key and at any node. */
final class MixedLoad implements AutoCloseable {
    static final long REQUESTS_PER_SECOND_FLOOR = 20;

    private static final int CLIENTS = 2;
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** So large that the log fills segments, and deletes them. */
    private static final ByteString VALUE = ByteString.copyFrom(new byte[4 << 10]);

    private static final long LEASE_SECONDS = 5;

    private final ProcessCluster cluster;
    private final AtomicLong turns = new AtomicLong();
    private final AtomicLong answered = new AtomicLong();
    private volatile boolean closed;

    MixedLoad(ProcessCluster cluster) {
        this.cluster = cluster;
        for (int client = 0; client < CLIENTS; client++) {
            Thread thread = new Thread(this::run, "mixed-load");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void run() {
        while (!closed) {
            Pause.of(PAUSE);
            long turn = turns.incrementAndGet();
            try (Context.CancellableContext calls = Context.current().withCancellation()) {
                calls.run(() ->
                        turn(turn, cluster.node((int) (turn % cluster.size())).channel()));
            } catch (StatusRuntimeException restarting) {
                // The next turn is at another node.
            }
        }
    }

    /** The watch is cancelled with the turn. */
    private void turn(long turn, Channel node) {
        ByteString key = ByteString.copyFromUtf8("mixed/" + turn);
        StreamObserver<WatchRequest> watch = WatchGrpc.newStub(node).watch(new Ignored());
        watch.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
                .build());
        long lease = LeaseGrpc.newBlockingStub(node)
                .withDeadlineAfter(LEASE_SECONDS, TimeUnit.SECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                .getID();
        kv(node).put(PutRequest.newBuilder()
                .setKey(key)
                .setValue(VALUE)
                .setLease(lease)
                .build());
        kv(node).range(RangeRequest.newBuilder().setKey(key).build());
        answered.addAndGet(3);
        if (turn % 2 == 0) {
            kv(node).deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
            answered.incrementAndGet();
        }
    }

    private static KVGrpc.KVBlockingStub kv(Channel node) {
        return KVGrpc.newBlockingStub(node).withDeadlineAfter(LEASE_SECONDS, TimeUnit.SECONDS);
    }

    void compact() {
        int leader = cluster.awaitLeader();
        long revision = cluster.status(leader).getHeader().getRevision();
        kv(cluster.node(leader).channel())
                .compact(CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build());
    }

    long answered() {
        return answered.get();
    }

    @Override
    public void close() {
        closed = true;
    }

    private static final class Ignored implements StreamObserver<WatchResponse> {
        @Override
        public void onNext(WatchResponse response) {}

        @Override
        public void onError(Throwable cancelled) {}

        @Override
        public void onCompleted() {}
    }
}
