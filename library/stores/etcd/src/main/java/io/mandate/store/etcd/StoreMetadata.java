package io.mandate.store.etcd;

import static io.mandate.etcdapi.MandateMetadata.GROUP;
import static io.mandate.etcdapi.MandateMetadata.HELLO;
import static io.mandate.etcdapi.MandateMetadata.REQUEST_ID;
import static io.mandate.etcdapi.MandateMetadata.TTL_MILLIS;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;

/**
 * Builds the gRPC headers of requests. Most are Mandate's extensions, such as the Raft group, the request id and the
 * TTL in milliseconds, which etcd ignores.
 */
final class StoreMetadata {
    private static final Metadata.Key<String> HAS_LEADER = key("hasleader");

    private StoreMetadata() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    static Metadata none() {
        return new Metadata();
    }

    static Metadata hello() {
        return of(HELLO, "hello");
    }

    static Metadata requestId(long leaseId, long sequence) {
        return of(REQUEST_ID, Long.toHexString(leaseId) + "/" + sequence);
    }

    static Metadata ttlMillis(long ttlMillis) {
        return of(TTL_MILLIS, Long.toString(ttlMillis));
    }

    static ClientInterceptor toGroup(int group) {
        return MetadataUtils.newAttachHeadersInterceptor(of(GROUP, Integer.toString(group)));
    }

    /** Makes a stream fail when its node loses the leader, instead of falling silent. */
    static ClientInterceptor requiringLeader() {
        return MetadataUtils.newAttachHeadersInterceptor(of(HAS_LEADER, "true"));
    }

    private static Metadata of(Metadata.Key<String> key, String value) {
        Metadata metadata = new Metadata();
        metadata.put(key, value);
        return metadata;
    }
}
