package io.mandate.server.http.port;

import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.mandate.etcdapi.ProtobufVersion;

/**
 * Checks at the start that grpc-java has the internal API that {@link ProtocolSniffer} needs. Without it the port would
 * have no TLS, no HTTP/1.1 and no limits, so the node refuses to start.
 */
public final class GrpcNegotiation {
    private GrpcNegotiation() {}

    /**
     * Throws an {@link IllegalStateException} if the application's grpc-java lacks the API, or its protobuf-java is too
     * old.
     */
    public static void requireSupported() {
        ProtobufVersion.requireSupported();
        try {
            Trial.run();
        } catch (LinkageError otherVersion) {
            throw new IllegalStateException(
                    "a node cannot serve clients with this application's grpc-netty (" + otherVersion
                            + "): import io.grpc:grpc-bom in the version on which mandate-server depends",
                    otherVersion);
        }
    }

    /**
     * Uses gRPC's internal API once. It is a separate class, so that {@link GrpcNegotiation} can be linked even if the
     * internal types are missing.
     */
    private static final class Trial {
        /** Calls the internal methods, without binding a port. */
        @SuppressWarnings("CheckReturnValue")
        static void run() {
            NettyServerBuilder.forPort(0).protocolNegotiator(InternalProtocolNegotiators.serverPlaintext());
            ProtocolNegotiationEvent event = InternalProtocolNegotiationEvent.getDefault();
            InternalProtocolNegotiationEvent.withAttributes(
                    event, InternalProtocolNegotiationEvent.getAttributes(event));
        }
    }
}
