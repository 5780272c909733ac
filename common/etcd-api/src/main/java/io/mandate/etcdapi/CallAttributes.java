package io.mandate.etcdapi;

import io.grpc.Attributes;
import java.util.function.BooleanSupplier;

/**
 * The gRPC attributes with which a node's transport describes a call to the node's services.
 *
 * @apiNote For integrations.
 */
public final class CallAttributes {
    /**
     * The attribute that tells whether the client's side has closed the call's connection. Its value is false if the
     * node closed the connection, or if the connection timed out. Calls from within the node's JVM do not have this
     * attribute.
     */
    public static final Attributes.Key<BooleanSupplier> CLOSED_BY_CLIENT =
            Attributes.Key.create("mandate-closed-by-client");

    private CallAttributes() {}
}
