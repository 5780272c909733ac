package io.mandate.etcdapi;

import io.grpc.Metadata;

/**
 * The keys of the gRPC metadata with which Mandate extends etcd's API. An etcd server ignores them.
 *
 * @apiNote For integrations.
 */
public final class MandateMetadata {
    /**
     * The request header with the decimal number of the Raft group to which the request goes. The default is group 0.
     */
    public static final Metadata.Key<String> GROUP = key("mandate-group");

    /**
     * The request header that asks whether the server is Mandate. A Mandate node responds with this header and with
     * {@link #GROUPS}.
     */
    public static final Metadata.Key<String> HELLO = key("mandate-hello");

    /** The header with the number of Raft groups, in the response to a request with {@link #HELLO}. */
    public static final Metadata.Key<String> GROUPS = key("mandate-groups");

    /**
     * The request header by which a node recognizes a retried write. Its value is a lease id in hexadecimal, a slash
     * and a sequence number.
     */
    public static final Metadata.Key<String> REQUEST_ID = key("mandate-request-id");

    /** The header of a lease grant with the TTL in milliseconds, because etcd's message has only whole seconds. */
    public static final Metadata.Key<String> TTL_MILLIS = key("mandate-lease-ttl-millis");

    /**
     * The header that binds a lease to the connection of its keep-alive stream, in the form {@code GRACE/NUMBER}. The
     * lease ends {@code GRACE} milliseconds after the client's side has closed the connection, unless the lease is
     * renewed in that time. Each new stream for the lease must have a larger {@code NUMBER}. A node that accepts the
     * binding repeats this header in its response.
     */
    public static final Metadata.Key<String> LEASE_BINDING = key("mandate-lease-binding");

    /** The request header of an empty transaction that raises the group's revision above the given decimal number. */
    public static final Metadata.Key<String> REVISION_ABOVE = key("mandate-revision-above");

    private MandateMetadata() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
