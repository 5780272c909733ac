package io.mandate.server.etcd;

import io.grpc.ManagedChannel;

/**
 * The former name of {@link InProcessServer}.
 *
 * @apiNote Kept for compatibility.
 * @since 0.0.1
 * @deprecated use {@link InProcessServer}
 */
@Deprecated
public interface InProcessDoor extends AutoCloseable {
    ManagedChannel channel();

    @Override
    void close();
}
