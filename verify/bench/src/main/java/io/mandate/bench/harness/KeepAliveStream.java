package io.mandate.bench.harness;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseKeepAliveResponse;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A keep-alive stream that several clients share. Answers arrive in the order of the requests, so a queue assigns them
 * to the clients. Thread-safe.
 */
public final class KeepAliveStream implements AutoCloseable, StreamObserver<LeaseKeepAliveResponse> {
    private final Deque<LoadClient.Callback> waiting = new ArrayDeque<>();
    private final StreamObserver<LeaseKeepAliveRequest> requests;

    public KeepAliveStream(Channel channel) {
        requests = LeaseGrpc.newStub(channel).leaseKeepAlive(this);
    }

    /** A client that renews these leases one after the other. */
    public LoadClient client(long... leases) {
        return new LoadClient() {
            private int next;

            @Override
            public void issue(Callback callback) {
                send(leases[next++ % leases.length], callback);
            }
        };
    }

    private synchronized void send(long lease, LoadClient.Callback callback) {
        waiting.addLast(callback);
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    @Override
    public void onNext(LeaseKeepAliveResponse answer) {
        LoadClient.Callback callback = nextWaiting();
        if (answer.getTTL() > 0) {
            callback.succeeded();
        } else {
            callback.failed("renewal refused: lease " + answer.getID());
        }
    }

    @Override
    public void onError(Throwable error) {
        failAll(error.toString());
    }

    @Override
    public void onCompleted() {
        failAll("keep-alive stream ended");
    }

    @Override
    public synchronized void close() {
        requests.onCompleted();
    }

    private synchronized LoadClient.Callback nextWaiting() {
        return waiting.removeFirst();
    }

    private void failAll(String reason) {
        Deque<LoadClient.Callback> failed;
        synchronized (this) {
            failed = new ArrayDeque<>(waiting);
            waiting.clear();
        }
        failed.forEach(callback -> callback.failed(reason));
    }
}
