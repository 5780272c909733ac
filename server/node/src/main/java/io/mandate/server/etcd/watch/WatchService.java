package io.mandate.server.etcd.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.server.etcd.call.AccessControl;
import io.mandate.server.etcd.call.Headers;
import io.mandate.server.etcd.call.LongAnswers;
import io.mandate.server.etcd.call.RequireLeaderStreams;
import io.mandate.server.meter.Refusals;
import io.mandate.server.raft.Replica;
import io.mandate.server.watch.WatchHub;

/** The Watch service: one {@link WatchCall} per stream. */
public final class WatchService extends WatchGrpc.WatchImplBase {
    private final WatchHub hub;
    private final Replica replica;
    private final AccessControl access;
    private final Headers headers;
    private final int fragmentBytesMax;
    private final LongAnswers longAnswers;
    private final Refusals refusals;
    private final RequireLeaderStreams requireLeaderStreams;

    public WatchService(
            WatchHub hub,
            Replica replica,
            AccessControl access,
            Headers headers,
            RequireLeaderStreams requireLeaderStreams,
            int fragmentBytesMax,
            LongAnswers longAnswers,
            Refusals refusals) {
        this.hub = hub;
        this.replica = replica;
        this.access = access;
        this.headers = headers;
        this.requireLeaderStreams = requireLeaderStreams;
        this.fragmentBytesMax = fragmentBytesMax;
        this.longAnswers = longAnswers;
        this.refusals = refusals;
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
        WatchCall call = new WatchCall(
                (ServerCallStreamObserver<WatchResponse>) responses,
                replica,
                access.caller(replica),
                headers,
                fragmentBytesMax,
                longAnswers,
                refusals);
        call.open(hub);
        requireLeaderStreams.add(call);
        return call;
    }
}
