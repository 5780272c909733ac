package io.mandate.verify.nemesis.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RelayResetTest {
    private static final int ARRIVAL_MILLIS = 60_000;
    private static final int SILENCE_MILLIS = 100;

    private final ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Relay relay = new Relay(port.getLocalPort());
    private final Socket client = new Socket(
            port.getInetAddress(), URI.create("//" + relay.hostAndPort()).getPort());
    private final Socket server = port.accept();

    RelayResetTest() throws IOException {
        client.getOutputStream().write(1);
        assertThat(read(server, ARRIVAL_MILLIS)).isOne();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
        relay.close();
        port.close();
    }

    private static int read(Socket socket, int timeoutMillis) throws IOException {
        socket.setSoTimeout(timeoutMillis);
        return socket.getInputStream().read();
    }

    @ParameterizedTest
    @EnumSource
    void theOtherSideLearnsOfAResetOnlyWhenItIsFinished(Relay.Side side) throws IOException {
        Socket struck = side == Relay.Side.CLIENT ? client : server;
        Socket other = side == Relay.Side.CLIENT ? server : client;

        relay.reset(side);
        other.getOutputStream().write(2);

        assertThatThrownBy(() -> read(struck, ARRIVAL_MILLIS)).isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> read(other, SILENCE_MILLIS)).isInstanceOf(SocketTimeoutException.class);
        assertThat(relay.finishResets()).isTrue();
        assertThatThrownBy(() -> read(other, ARRIVAL_MILLIS)).isInstanceOf(SocketException.class);
    }

    @Test
    void aCutHoldsBackTheResetOfAClient() throws IOException {
        relay.cut();
        client.setSoLinger(true, 0);
        client.close();

        assertThatThrownBy(() -> read(server, SILENCE_MILLIS)).isInstanceOf(SocketTimeoutException.class);
        relay.heal();
        assertThat(read(server, ARRIVAL_MILLIS)).isEqualTo(-1);
    }
}
