package io.mandate.server.http.port;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.etcdapi.Compare;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each attack is ended and counted. */
class HostileClientTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    @Test
    void streamsThatAreResetAtOnce() throws IOException {
        try (PortFixture port = new PortFixture(new PortLimits(10, 5, 1_024, 1_024, LONG, LONG))) {
            String streams = IntStream.range(0, 11)
                    .mapToObj(i -> headers(2 * i + 1) + frame(Http2FrameTypes.RST_STREAM, 0, 2 * i + 1, "\0\0\0\10"))
                    .collect(Collectors.joining());
            send(port, streams).rest();
            port.awaitRefusal("rapid_reset");
        }
    }

    @Test
    void headersThatNeverEnd() throws Exception {
        HeldTimers loop = new HeldTimers();
        try (PortFixture port =
                new PortFixture(new PortLimits(10, 5, 1 << 20, 1_024, LONG, HeldTimers.TIMEOUT), loop)) {
            RawConnection connection = port.connect().send("GET /version HTTP/1.1\r\nSlow: ");
            HeldTimers.Timer first = loop.nextTimer();
            connection.send("x");
            assertThat(loop.expire(first))
                    .as("a further byte does not restart the timer")
                    .isTrue();
            eventually("the end of the connection", () -> catchThrowable(() -> connection.send("x")) != null);
            port.awaitRefusal("too_slow");
        }
    }

    @Test
    void aPrefaceWithoutSettings() throws Exception {
        HeldTimers loop = new HeldTimers();
        try (PortFixture port = new PortFixture(new PortLimits(10, 5, 1_024, 1_024, HeldTimers.TIMEOUT, LONG), loop)) {
            RawConnection connection = port.connect().send(RawConnection.PREFACE);
            assertThat(loop.expire(loop.nextTimer())).isTrue();
            connection.rest();
            port.awaitRefusal("too_slow");
        }
    }

    @Test
    void oversizedMessagesAndTlsWhereThereIsNone() throws IOException {
        try (PortFixture port = new PortFixture()) {
            assertThatThrownBy(() -> PortFixture.kv(port.channel())
                            .range(PortFixture.range("k".repeat(2 * PortFixture.MESSAGE_BYTES_MAX))))
                    .hasMessageContaining("RESOURCE_EXHAUSTED");
            port.awaitRefusal("too_large");
            assertThat(port.connect().send("\26\3\1").rest()).isEmpty();
            port.awaitRefusal("wrong_protocol");
        }
    }

    @Test
    void messagesThatNeverEnd() throws IOException {
        try (PortFixture port = new PortFixture(new PortLimits(10, 50, 1_024, 200, LONG, LONG))) {
            String begun = "\0\0\0\20\0" + "x".repeat(4_000);
            send(
                            port,
                            IntStream.of(1, 3, 5, 7)
                                    .mapToObj(stream -> headers(stream) + frame(Http2FrameTypes.DATA, 0, stream, begun))
                                    .collect(Collectors.joining()))
                    .rest();
            port.awaitRefusal("too_large");

            // Whole messages are served and cost nothing, also if their streams stay open.
            String whole = "\0\0\0\17\243\12\240\37" + "k".repeat(4_000);
            send(
                    port,
                    IntStream.of(1, 3, 5, 7, 9)
                            .mapToObj(stream -> headers(stream)
                                    + frame(Http2FrameTypes.DATA, 0, stream, whole.substring(0, 3))
                                    + frame(Http2FrameTypes.DATA, 0, stream, whole.substring(3)))
                            .collect(Collectors.joining()));
            eventually("five calls", () -> port.calls.size() == 5);
            port.awaitRefusal("too_large");
        }
    }

    @Test
    void messagesThatAreMalformedOrGrowInMemory() throws IOException {
        try (PortFixture port = new PortFixture()) {
            send(port, headers(1) + frame(Http2FrameTypes.DATA, 0, 1, "\0\0\0\0\2\377\377"));
            port.awaitRefusal("malformed");
            TxnRequest.Builder empty =
                    TxnRequest.newBuilder().addAllCompare(Collections.nCopies(1_000, Compare.getDefaultInstance()));
            assertThatThrownBy(() -> PortFixture.kv(port.channel())
                            .txn(TxnRequest.newBuilder()
                                    .addSuccess(RequestOp.newBuilder().setRequestTxn(empty))
                                    .build()))
                    .hasMessageContaining("more than 256 fields");
            assertThatThrownBy(() -> PortFixture.kv(port.channel())
                            .withCompression("gzip")
                            .range(PortFixture.range("k")))
                    .hasMessageContaining("UNIMPLEMENTED");
        }
    }

    private static RawConnection send(PortFixture port, String frames) throws IOException {
        return port.connect()
                .send(RawConnection.PREFACE)
                .send(RawConnection.SETTINGS)
                .send(frames.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String headers(int stream) {
        String path = "/etcdserverpb.KV/Range";
        return frame(
                Http2FrameTypes.HEADERS,
                Http2Flags.END_HEADERS,
                stream,
                "\203\206\4" + (char) path.length() + path + "\17\20\20application/grpc");
    }

    /** A frame of HTTP/2, each byte as a character. */
    private static String frame(int type, int flags, int stream, String content) {
        byte[] header = ByteBuffer.allocate(9)
                .putInt((content.length() << 8) | type)
                .put((byte) flags)
                .putInt(stream)
                .array();
        return new String(header, StandardCharsets.ISO_8859_1) + content;
    }
}
