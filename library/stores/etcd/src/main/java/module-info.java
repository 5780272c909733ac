/** Elections on Mandate and on etcd: {@link io.mandate.store.etcd.EtcdStore} is where to begin. */
// Warnings are suppressed because gRPC and protobuf have no module descriptors. Their automatic module names are
// stable.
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

    // gRPC needs these modules at run time, but as an automatic module it cannot require them itself.
    requires io.netty.codec.http2;
    requires io.netty.handler.proxy;

    exports io.mandate.store.etcd;

    provides io.mandate.election.store.StoreProvider with
            io.mandate.store.etcd.EtcdStoreProvider;
}
