package io.mandate.server.etcd;

import io.grpc.ManagedChannel;

/** @deprecated use {@link InProcessServer} */
@Deprecated
public interface InProcessDoor extends AutoCloseable {
    ManagedChannel channel();

    @Override
    void close();
}
