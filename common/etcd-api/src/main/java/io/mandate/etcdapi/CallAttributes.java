package io.mandate.etcdapi;

import io.grpc.Attributes;
import java.util.function.BooleanSupplier;

/** What a node's transport tells its services about a call. */
public final class CallAttributes {
    /**
     * Whether the connection of the call is closed, and neither by the node nor for its silence. Calls from within the
     * node's JVM do not have it.
     */
    public static final Attributes.Key<BooleanSupplier> CLOSED_BY_CLIENT =
            Attributes.Key.create("mandate-closed-by-client");

    private CallAttributes() {}
}
