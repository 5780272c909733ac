/** Elections on Mandate and on etcd: {@link io.mandate.store.etcd.EtcdStore} is where to begin. */
// gRPC and protobuf have no module descriptors, but fixed names.
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"})
module io.mandate.store.etcd {
    requires transitive io.mandate.election;
    requires transitive io.grpc;
    requires io.mandate.etcdapi;
    requires io.mandate.store.support;
    requires io.mandate.tls;
    requires io.netty.buffer;
    requires io.netty.handler;
    requires com.google.protobuf;
    requires io.grpc.netty;
    requires io.grpc.stub;
    requires static transitive org.jspecify;
    requires org.slf4j;

    // What gRPC needs at run time, and cannot require itself.
    requires io.netty.codec.http2;
    requires io.netty.handler.proxy;

    exports io.mandate.store.etcd;

    provides io.mandate.election.store.StoreProvider with
            io.mandate.store.etcd.EtcdStoreProvider;
}
