package io.mandate.server.raft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** First frames of nodes that do not belong to a cluster, each byte as a character. */
public final class PeerGreetings {
    private PeerGreetings() {}

    /** Of another cluster, and of a much later release. */
    public static List<String> thatAreRefusedWithAReason() {
        return Stream.of(PeerVersions.SUPPORTED, new PeerVersions(90, 99))
                .map(versions -> {
                    ByteBuf frame = Frame.hello(
                            UnpooledByteBufAllocator.DEFAULT,
                            Frame.KIND_HELLO,
                            new PeerHello(versions, 1, 2, 1, new UUID(3, 4), "https://elsewhere.example:2380"));
                    String bytes = frame.toString(StandardCharsets.ISO_8859_1);
                    frame.release();
                    return bytes;
                })
                .toList();
    }
}
