package io.mandate.server.http;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Each attack is ended and counted. */
class HostileClientTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    @Test
    void streamsThatAreResetAtOnce() throws IOException {
        try (PortFixture port = new PortFixture(new PortLimits(10, 5, 1_024, 1_024, LONG, LONG))) {
            String path = "/etcdserverpb.Watch/Watch";
            byte[] headers = ("\203\206\4" + (char) path.length() + path + "\17\20\20application/grpc")
                    .getBytes(StandardCharsets.ISO_8859_1);
            ByteBuffer frames = ByteBuffer.allocate(11 * (22 + headers.length));
            for (int stream = 1; frames.hasRemaining(); stream += 2) {
                frames.putInt(headers.length << 8 | Http2FrameTypes.HEADERS)
                        .put((byte) Http2Flags.END_HEADERS)
                        .putInt(stream)
                        .put(headers);
                frames.putInt(4 << 8 | Http2FrameTypes.RST_STREAM)
                        .put((byte) 0)
                        .putInt(stream)
                        .putInt(8);
            }
            port.connect()
                    .send(RawConnection.PREFACE)
                    .send(RawConnection.SETTINGS)
                    .send(frames.array())
                    .rest();
            port.awaitRefusal("rapid_reset");
        }
    }

    @Test
    void headersThatNeverEnd() throws IOException {
        try (PortFixture port = new PortFixture(new PortLimits(10, 5, 1 << 20, 1_024, LONG, Duration.ofMillis(300)))) {
            RawConnection connection = port.connect().send("GET /version HTTP/1.1\r\nSlow: ");
            eventually("the end of the connection", () -> catchThrowable(() -> connection.send("x")) != null);
            port.awaitRefusal("too_slow");
        }
    }

    @Test
    void aPrefaceWithoutSettings() throws IOException {
        try (PortFixture port = new PortFixture(new PortLimits(10, 5, 1_024, 1_024, Duration.ofMillis(300), LONG))) {
            port.connect().send(RawConnection.PREFACE).rest();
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
}
