package io.mandate.server.http.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.SocketException;
import org.junit.jupiter.api.Test;

class ConnectionEndTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ConnectionEnd end = ConnectionEnd.of(channel);

    /** As Netty does at the end of the input, and after an error. */
    private void closeSocket() {
        channel.unsafe().close(channel.voidPromise());
    }

    @Test
    void theEndOfTheInputIsTheClients() {
        assertThat(end.isByClient()).isFalse();
        closeSocket();
        assertThat(end.isByClient()).isTrue();
    }

    @Test
    void aResetIsTheClientsThoughTheNodeClosesAfterIt() {
        channel.pipeline()
                .fireExceptionCaught(new SocketException("Connection reset"))
                .close();
        assertThat(end.isByClient()).isTrue();
    }

    @Test
    void aTimeoutIsNot() {
        channel.pipeline().fireExceptionCaught(new IOException("Connection timed out"));
        closeSocket();
        assertThat(end.isByClient()).isFalse();
    }

    @Test
    void theNodesOwnCloseIsNot() {
        channel.pipeline().close();
        assertThat(end.isByClient()).isFalse();
    }
}
