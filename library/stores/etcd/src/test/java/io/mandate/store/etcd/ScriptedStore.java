package io.mandate.store.etcd;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrantResponse;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseKeepAliveResponse;
import io.mandate.etcdapi.MemberListRequest;
import io.mandate.etcdapi.MemberListResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A server on loopback that is greeted like an etcd, grants and renews every lease, and has the services of a test. */
final class ScriptedStore implements AutoCloseable {
    private final Server server;

    ScriptedStore(UnaryOperator<NettyServerBuilder> settings) throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .addService(new ClusterGrpc.ClusterImplBase() {
                    @Override
                    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> answer) {
                        answer.onNext(MemberListResponse.getDefaultInstance());
                        answer.onCompleted();
                    }
                })
                .addService(new Leases())
                .fallbackHandlerRegistry(new Silent());
        this.server = settings.apply(builder).build().start();
    }

    InetSocketAddress socket() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    /** An observer of the requests on a stream, whose end does not matter. */
    static <Q> StreamObserver<Q> onEach(Consumer<Q> handler) {
        return new StreamObserver<>() {
            @Override
            public void onNext(Q request) {
                handler.accept(request);
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        };
    }

    private static final class Leases extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> answer) {
            answer.onNext(LeaseGrantResponse.newBuilder()
                    .setID(7)
                    .setTTL(request.getTTL())
                    .build());
            answer.onCompleted();
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> answers) {
            return onEach(request -> answers.onNext(LeaseKeepAliveResponse.newBuilder()
                    .setID(request.getID())
                    .setTTL(2)
                    .build()));
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
