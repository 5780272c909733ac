package io.mandate.server.etcd;

import io.grpc.ManagedChannel;

/**
 * The former name of {@link InProcessServer}.
 *
 * @apiNote Kept for compatibility.
 * @deprecated use {@link InProcessServer}
 */
@Deprecated
public interface InProcessDoor extends AutoCloseable {
    ManagedChannel channel();

    @Override
    void close();
}
