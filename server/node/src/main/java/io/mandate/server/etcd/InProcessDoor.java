package io.mandate.server.etcd;

import io.grpc.ManagedChannel;

/**
 * The former name of {@link InProcessServer}.
 *
 * @deprecated use {@link InProcessServer}
 */
@Deprecated
public interface InProcessDoor extends AutoCloseable {
    ManagedChannel channel();

    @Override
    void close();
}
