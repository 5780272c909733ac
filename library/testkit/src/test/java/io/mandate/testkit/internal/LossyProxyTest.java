package io.mandate.testkit.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LossyProxyTest {
    private static final int ARRIVAL_MILLIS = 60_000;
    private static final int SILENCE_MILLIS = 100;

    private final ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final LossyProxy proxy = LossyProxy.to(port.getLocalPort());
    private final Socket client = new Socket(port.getInetAddress(), proxy.port());
    private final Socket server = port.accept();

    LossyProxyTest() throws IOException {
        client.getOutputStream().write(1);
        assertThat(read(server, ARRIVAL_MILLIS)).isOne();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
        proxy.close();
        port.close();
    }

    private static int read(Socket socket, int timeoutMillis) throws IOException {
        socket.setSoTimeout(timeoutMillis);
        return socket.getInputStream().read();
    }

    @ParameterizedTest
    @EnumSource
    void theOtherSideLearnsOfAResetOnlyWhenItIsFinished(LossyProxy.Side side) throws IOException {
        Socket struck = side == LossyProxy.Side.CLIENT ? client : server;
        Socket other = side == LossyProxy.Side.CLIENT ? server : client;

        proxy.resetConnections(side);
        other.getOutputStream().write(2);

        assertThatThrownBy(() -> read(struck, ARRIVAL_MILLIS)).isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> read(other, SILENCE_MILLIS)).isInstanceOf(SocketTimeoutException.class);
        assertThat(proxy.finishResets()).isTrue();
        assertThatThrownBy(() -> read(other, ARRIVAL_MILLIS)).isInstanceOf(SocketException.class);
    }

    @Test
    void aPartitionHoldsBackTheResetOfAClient() throws IOException {
        proxy.partition();
        client.setSoLinger(true, 0);
        client.close();

        assertThatThrownBy(() -> read(server, SILENCE_MILLIS)).isInstanceOf(SocketTimeoutException.class);
        proxy.heal();
        assertThat(read(server, ARRIVAL_MILLIS)).isEqualTo(-1);
    }

    @Test
    void onlyTheAnswerToTheChosenRequestIsLost() throws IOException {
        proxy.loseAnswerTo(request -> request.equals("b"));

        assertThat(echo('a')).isEqualTo('a');
        assertThat(proxy.hasLostAnAnswer()).isFalse();
        assertThat(echo('b')).isEqualTo(-1);
        assertThat(proxy.hasLostAnAnswer()).isTrue();
    }

    private int echo(int request) throws IOException {
        client.getOutputStream().write(request);
        server.getOutputStream().write(read(server, ARRIVAL_MILLIS));
        return read(client, ARRIVAL_MILLIS);
    }
}
