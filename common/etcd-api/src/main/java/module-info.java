/** The messages and services of the etcd v3 API, generated from Mandate's own text of them. */
module io.mandate.etcdapi {
    requires transitive com.google.common;
    requires transitive com.google.protobuf;
    requires transitive io.grpc;
    requires transitive io.grpc.stub;
    requires io.grpc.protobuf;

    // What Guava needs at run time, and cannot require itself.
    requires com.google.common.util.concurrent.internal;

    exports io.mandate.etcdapi;
    exports io.mandate.etcdapi.election;
    exports io.mandate.etcdapi.lock;
}
