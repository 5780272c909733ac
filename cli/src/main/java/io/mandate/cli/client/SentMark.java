package io.mandate.cli.client;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/** Records whether one call was sent on a connection. A call that was not sent had no effect. */
final class SentMark extends ClientStreamTracer.Factory {
    private volatile boolean set;

    boolean isSet() {
        return set;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void streamCreated(Attributes transport, Metadata sentHeaders) {
                set = true;
            }
        };
    }
}
