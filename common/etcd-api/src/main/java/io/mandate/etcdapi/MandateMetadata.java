package io.mandate.etcdapi;

import io.grpc.Metadata;

/** The keys of the gRPC metadata that Mandate adds to etcd's API. An etcd ignores them. */
public final class MandateMetadata {
    /** In a request: the number of the Raft group that it is for, in decimal digits. Without it, group 0. */
    public static final Metadata.Key<String> GROUP = key("mandate-group");

    /** In a request, it asks whether the server is a Mandate, which answers with this key and {@link #GROUPS}. */
    public static final Metadata.Key<String> HELLO = key("mandate-hello");

    /** In the answer to {@link #HELLO}: how many groups the store has. */
    public static final Metadata.Key<String> GROUPS = key("mandate-groups");

    /** In a write: a lease in hexadecimal, a slash and a sequence number, by which a repetition is recognised. */
    public static final Metadata.Key<String> REQUEST_ID = key("mandate-request-id");

    /** In the grant of a lease: its TTL in milliseconds, where etcd's message has only whole seconds. */
    public static final Metadata.Key<String> TTL_MILLIS = key("mandate-lease-ttl-millis");

    /**
     * In a stream of renewals of one lease: {@code GRACE/NUMBER}. The lease ends so many milliseconds after the
     * client's side has closed the connection, unless it is renewed meanwhile. Each stream of the lease has a larger
     * number. A node that does so repeats the key in its answer.
     */
    public static final Metadata.Key<String> LEASE_BINDING = key("mandate-lease-binding");

    /** In an empty transaction: a revision, in decimal digits, that the group's revision shall be above. */
    public static final Metadata.Key<String> REVISION_ABOVE = key("mandate-revision-above");

    private MandateMetadata() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
