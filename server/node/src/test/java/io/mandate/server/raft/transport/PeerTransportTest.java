package io.mandate.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.server.Eventually;
import io.mandate.server.FreePorts;
import io.mandate.server.LoggedLines;
import io.mandate.server.meter.TransportMeters;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.codec.DecoderException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PeerTransportTest {
    private static final int GROUP = 3;
    private static final int KIND = 7;
    private static final long CLUSTER = 42;
    private static final long TIMEOUT_MILLIS = 10_000;

    private final TestTransports transports = new TestTransports();

    @AfterEach
    void closeAll() {
        transports.close();
    }

    private static PeerHello hello(PeerVersions versions, long cluster, int port) {
        return new PeerHello(versions, cluster, port, GROUP + 1, UUID.randomUUID(), "");
    }

    private PeerTransport transport(long cluster, int port, int... others) throws IOException {
        return transports.listening(
                hello(PeerVersions.SUPPORTED, cluster, port), new OneCluster(cluster), port, others);
    }

    @Test
    void aPeerThatConnectsWhileTheTransportClosesIsNotLogged() {
        PeerHello hello = hello(PeerVersions.SUPPORTED, CLUSTER, 7);
        PeerTransport closed = transports.create(hello, new OneCluster(CLUSTER));
        transports.close(closed);
        try (LoggedLines logged = LoggedLines.of(PeerEndpoint.class)) {
            closed.endpoint()
                    .rejected("a peer", catchThrowable(() -> closed.endpoint().validate(hello)));
            assertThat(logged.all()).isEmpty();
        }
    }

    @Test
    void thePortIsFreeWhenCloseReturnsAlthoughTheLoopIsBusy() throws IOException {
        int port = FreePorts.one();
        PeerTransport transport = transport(CLUSTER, port);
        keepFromSelector(transport.endpoint().eventLoop(), System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(400));

        transports.close(transport);

        assertThatCode(() -> new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close())
                .doesNotThrowAnyException();
    }

    /** A loop runs its tasks for up to a second before it selects again. */
    private static void keepFromSelector(Executor loop, long untilNanos) {
        if (untilNanos - System.nanoTime() > 0) {
            loop.execute(() -> keepFromSelector(loop, untilNanos));
        }
    }

    /** Records a transport's connection events, as words. */
    private static BlockingQueue<String> events(PeerTransport transport) {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        transport.addListener(new PeerListener() {
            @Override
            public void connected(long member) {
                events.add("connected");
            }

            @Override
            public void connectionLost(long member) {
                events.add("lost");
            }

            @Override
            public void portClosed(long member) {
                events.add("closed");
            }

            @Override
            public void refused(long member, String reason) {
                events.add("refused: " + reason);
            }
        });
        return events;
    }

    private static void expect(BlockingQueue<String> events, String word) throws InterruptedException {
        String next = events.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        while (next != null && !next.startsWith(word)) {
            next = events.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        }
        assertThat(next).as("event").isNotNull();
    }

    /** A transport that is connected to the one on a port. */
    private PeerTransport connectedTo(int port) throws Exception {
        PeerTransport client = transport(CLUSTER, FreePorts.one(), port);
        BlockingQueue<String> events = events(client);
        client.connect();
        expect(events, "connected");
        return client;
    }

    /** A member, as the log names it. */
    private static String peer(int port) {
        return Integer.toHexString(port) + "@localhost:" + port;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    @Timeout(120)
    void aSecondProcessOfOneMemberIsRefusedUntilTheFirstHasEnded() throws Exception {
        int port = FreePorts.one();
        transport(CLUSTER, port);
        PeerHello member = hello(PeerVersions.SUPPORTED, CLUSTER, 7);
        PeerTransport original = transports.create(member, new OneCluster(CLUSTER), port);
        BlockingQueue<String> ofOriginal = events(original);
        original.connect();
        expect(ofOriginal, "connected");

        PeerTransport clone = transports.create(member, new OneCluster(CLUSTER), port);
        BlockingQueue<String> ofClone = events(clone);
        clone.connect();
        assertThat(ofClone.take()).startsWith("refused: member 7 is running already");
        assertThat(original.isConnected(port)).isTrue();

        transports.close(original);
        expect(ofClone, "connected");
    }

    @Test
    @Timeout(120)
    void aMemberThatStillValidatesItsPeerUnderstandsTheQuestionWhetherItRuns() throws Exception {
        int port = FreePorts.one();
        transport(CLUSTER, port);
        PeerHello member = hello(PeerVersions.SUPPORTED, CLUSTER, 7);
        CompletableFuture<Boolean> validating = new CompletableFuture<>();
        CompletableFuture<Optional<String>> verdict = new CompletableFuture<>();
        PeerTransport original = transports.create(
                member,
                other -> {
                    validating.complete(true);
                    return verdict.join();
                },
                port);
        try (LoggedLines logged = LoggedLines.of(PeerEndpoint.class)) {
            original.connect();
            validating.join();
            long welcomeBytes = original.meters().of(port).receivedBytes();
            transports.create(member, new OneCluster(CLUSTER), port).connect();
            Eventually.eventually(
                    "the next frame", () -> original.meters().of(port).receivedBytes() > welcomeBytes);
            transports.awaitLoops();
            assertThat(logged.all()).noneMatch(line -> line.startsWith("WARN"));
        } finally {
            verdict.complete(Optional.empty());
        }
    }

    /** A replaced member has the URL of its successor until it has left the groups, or for a node that is behind. */
    @Test
    @Timeout(120)
    void aNodeThatKnowsTwoMembersAtOneAddressIsNotTakenForAClone() throws Exception {
        int port = FreePorts.one();
        PeerTransport successor = transport(CLUSTER, port);
        long replaced = 1;
        Semaphore attempts = new Semaphore(0);
        PeerTransport node = transports.create(
                hello(PeerVersions.SUPPORTED, CLUSTER, 7),
                new OneCluster(CLUSTER),
                Map.of(replaced, port, (long) port, port),
                address -> {
                    attempts.release();
                    return address;
                });
        BlockingQueue<String> events = events(node);
        try (LoggedLines logged = LoggedLines.of(PeerPort.class)) {
            node.connect();
            expect(events, "connected");
            attempts.drainPermits();
            attempts.acquire(2);
            assertThat(logged.all()).isEmpty();
        }

        transports.close(successor);
        transports.listening(hello(PeerVersions.SUPPORTED, CLUSTER, (int) replaced), new OneCluster(CLUSTER), port);
        expect(events, "connected");
        assertThat(node.isConnected(replaced)).isTrue();
    }

    @Test
    @Timeout(120)
    void aMemberWhoseOldConnectionIsSilentTakesItsPlace() throws Exception {
        int port = FreePorts.one();
        transport(CLUSTER, port);
        PeerHello member = hello(PeerVersions.SUPPORTED, CLUSTER, 7);
        PeerTransport frozen = transports.create(member, new OneCluster(CLUSTER), port);
        BlockingQueue<String> ofFrozen = events(frozen);
        frozen.connect();
        expect(ofFrozen, "connected");
        CompletableFuture<Boolean> thawed = new CompletableFuture<>();
        frozen.endpoint().eventLoop().execute(thawed::join);
        try {
            PeerTransport restarted = transports.create(member, new OneCluster(CLUSTER), port);
            BlockingQueue<String> events = events(restarted);
            restarted.connect();
            expect(events, "connected");
        } finally {
            thawed.complete(true);
        }
        expect(ofFrozen, "refused: member 7 is running already");
    }

    @Test
    void responsesAreMatchedToTheirCallsInAnyOrder() throws Exception {
        int port = FreePorts.one();
        PeerTransport server = transport(CLUSTER, port);
        BlockingQueue<CompletableFuture<byte[]>> held = new LinkedBlockingQueue<>();
        server.handle(GROUP, KIND, request -> {
            CompletableFuture<byte[]> response = new CompletableFuture<>();
            held.add(response);
            return response;
        });
        PeerTransport client = connectedTo(port);
        CompletableFuture<byte[]> first = client.call(port, GROUP, KIND, utf8("1"), TIMEOUT_MILLIS);
        CompletableFuture<byte[]> firstHeld = held.take();
        CompletableFuture<byte[]> second = client.call(port, GROUP, KIND, utf8("2"), TIMEOUT_MILLIS);
        held.take().complete(utf8("to 2"));
        assertThat(second.join()).isEqualTo(utf8("to 2"));
        firstHeld.complete(utf8("to 1"));
        assertThat(first.join()).isEqualTo(utf8("to 1"));
    }

    @Test
    void aHandlersFailureIsReturnedToTheCallerWithItsMessage() throws Exception {
        int port = FreePorts.one();
        transport(CLUSTER, port)
                .handle(GROUP, KIND, request -> CompletableFuture.failedFuture(new IllegalStateException("no")));
        PeerTransport client = connectedTo(port);
        assertThatThrownBy(() -> client.call(port, GROUP, KIND, utf8("?"), TIMEOUT_MILLIS)
                        .join())
                .isInstanceOf(CompletionException.class)
                .hasMessageContaining("no");
        assertThatThrownBy(() -> client.call(port, GROUP, KIND + 1, utf8("?"), TIMEOUT_MILLIS)
                        .join())
                .hasMessageContaining("no handler");
    }

    @Test
    void aCallWithoutAResponseFailsAfterItsTimeout() throws Exception {
        int port = FreePorts.one();
        transport(CLUSTER, port).handle(GROUP, KIND, request -> new CompletableFuture<>());
        PeerTransport client = connectedTo(port);
        assertThatThrownBy(() -> client.call(port, GROUP, KIND, utf8("?"), 50).join())
                .hasMessageContaining("did not answer within 50 ms");
    }

    @Test
    void callsInFlightFailAtOnceWhenTheConnectionIsLostAndItIsEstablishedAgain() throws Exception {
        int port = FreePorts.one();
        PeerTransport server = transport(CLUSTER, port);
        CompletableFuture<byte[]> received = new CompletableFuture<>();
        server.handle(GROUP, KIND, request -> {
            received.complete(request);
            return new CompletableFuture<>();
        });
        PeerTransport client = transport(CLUSTER, FreePorts.one(), port);
        BlockingQueue<String> events = events(client);
        client.connect();
        expect(events, "connected");
        CompletableFuture<byte[]> call = client.call(port, GROUP, KIND, utf8("?"), 3_600_000);
        // A call that has not been sent yet would fail with another message.
        received.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        transports.close(server);
        assertThatThrownBy(call::join).hasMessageContaining("lost");
        expect(events, "lost");
        expect(events, "closed");
        CompletableFuture<byte[]> tooEarly = client.call(port, GROUP, KIND, utf8("?"), TIMEOUT_MILLIS);
        assertThatThrownBy(tooEarly::join).hasMessageContaining("not connected");
        transport(CLUSTER, port).handle(GROUP, KIND, CompletableFuture::completedFuture);
        expect(events, "connected");
        assertThat(client.call(port, GROUP, KIND, utf8("again"), TIMEOUT_MILLIS).join())
                .isEqualTo(utf8("again"));
    }

    @Test
    @Tag("slow")
    void aPeerThatAcceptsAndNeverAnswersIsConnectedToAnew() throws Exception {
        try (ServerSocket silent = new ServerSocket(FreePorts.one(), 10, InetAddress.getLoopbackAddress())) {
            silent.setSoTimeout(60_000);
            transport(CLUSTER, FreePorts.one(), silent.getLocalPort()).connect();
            try (Socket first = silent.accept();
                    Socket second = silent.accept()) {
                assertThat(first.getInputStream().readAllBytes()).isNotEmpty();
                assertThat(second.getInputStream().read()).isNotNegative();
            }
        }
    }

    @Test
    void anotherClusterIsRejectedWithTheReason() throws Exception {
        int port = FreePorts.one();
        transport(CLUSTER, port);
        PeerTransport other = transport(CLUSTER + 1, FreePorts.one(), port);
        BlockingQueue<String> events = events(other);
        other.connect();
        expect(events, "refused: it is of another cluster");
        assertThat(other.isConnected(port)).isFalse();
    }

    @Test
    void aConnectionWithoutAHelloIsClosed() throws Exception {
        int port = FreePorts.one();
        transport(CLUSTER, port);
        for (byte[] nonsense : List.of(
                utf8("GET / HTTP/1.1\r\n\r\n"),
                new byte[] {0, 0, 0, 10, Frame.KIND_CALL, 2, 0, 0, 0, 0, 0, 0, 0, 1},
                new byte[] {0x7f, 0, 0, 0})) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout((int) TIMEOUT_MILLIS);
                new DataOutputStream(socket.getOutputStream()).write(nonsense);
                assertThat(readToEnd(socket)).isZero();
            }
        }
    }

    private static int readToEnd(Socket socket) throws IOException {
        int read = 0;
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (in.read() >= 0) {
                read++;
            }
        } catch (SocketException reset) {
            // the connection is closed
        }
        return read;
    }

    private PeerTransport transportWithVersions(int lowest, int highest, int port, int... others) throws IOException {
        return transports.listening(
                hello(new PeerVersions(lowest, highest), CLUSTER, port), new OneCluster(CLUSTER), port, others);
    }

    @Test
    void nodesWithACommonVersionConnect() throws Exception {
        int older = FreePorts.one();
        int newer = FreePorts.one();
        transportWithVersions(2, 3, older);
        transportWithVersions(3, 4, newer);
        PeerTransport node = transport(CLUSTER, FreePorts.one(), older, newer);
        BlockingQueue<String> events = events(node);
        node.connect();
        expect(events, "connected");
        expect(events, "connected");
        assertThat(node.connected()).isEqualTo(2);
    }

    @Test
    void nodesWithoutACommonVersionRejectEachOtherWithBothRanges() throws Exception {
        int older = FreePorts.one();
        int newer = FreePorts.one();
        PeerTransport old = transportWithVersions(3, 4, older, newer);
        PeerTransport next = transportWithVersions(5, 6, newer, older);
        BlockingQueue<String> oldEvents = events(old);
        BlockingQueue<String> nextEvents = events(next);
        old.connect();
        next.connect();
        expect(
                oldEvents,
                "refused: a node that speaks peer protocol 3 to 4 met one that speaks 5 to 6, and they have none");
        expect(
                nextEvents,
                "refused: a node that speaks peer protocol 5 to 6 met one that speaks 3 to 4, and they have none");
        assertThat(old.isConnected(newer)).isFalse();
        assertThat(next.isConnected(older)).isFalse();
    }

    @Test
    void aResetConnectionIsLoggedAsALossAndNotAsARefusedMessage() throws Exception {
        int port = FreePorts.one();
        try (LoggedLines logged = LoggedLines.of(PeerEndpoint.class);
                ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            PeerTransport transport = transport(CLUSTER, port, other.getLocalPort());
            Socket member = new Socket(InetAddress.getLoopbackAddress(), port);
            ByteBuf frame = Frame.hello(
                    UnpooledByteBufAllocator.DEFAULT, Frame.KIND_HELLO, hello(PeerVersions.SUPPORTED, CLUSTER, 7));
            frame.readBytes(member.getOutputStream(), frame.readableBytes());
            resetAfterFirstByte(member);
            logged.await("DEBUG peer-connection-broken from=/127.0.0.1:", 1);
            transport.connect();
            resetAfterFirstByte(other.accept());
            logged.await("DEBUG peer-connection-broken from=" + peer(other.getLocalPort()), 1);
            assertThat(logged.all()).allMatch(line -> line.startsWith("DEBUG "));
        }
    }

    @Test
    void bytesRoundTripsAndLossesAreCountedForTheirMember() throws Exception {
        int port = FreePorts.one();
        int clientPort = FreePorts.one();
        PeerTransport server = transport(CLUSTER, port, clientPort);
        PeerTransport client = transport(CLUSTER, clientPort, port);
        TransportMeters.Peer ofServer = client.meters().of(port);
        TransportMeters.Peer ofClient = server.meters().of(clientPort);
        client.connect();

        Eventually.eventually("two pings", () -> ofServer.roundTrips().count() >= 2);
        assertThat(ofServer.isConnected()).isTrue();
        assertThat(List.of(ofServer, ofClient)).allMatch(peer -> peer.sentBytes() > 0 && peer.receivedBytes() > 0);

        transports.close(server);
        Eventually.eventually("the loss", () -> ofServer.disconnections() == 1);
        assertThat(ofServer.isConnected()).isFalse();
    }

    @Test
    void connectionAndReconnectionAreLoggedOnce() throws Exception {
        int port = FreePorts.one();
        try (LoggedLines logged = LoggedLines.of(PeerLink.class)) {
            PeerTransport client = transport(CLUSTER, FreePorts.one(), port);
            BlockingQueue<String> events = events(client);
            client.connect();
            expect(events, "closed");
            PeerTransport server = transport(CLUSTER, port);
            expect(events, "connected");
            transports.close(server);
            expect(events, "closed");
            expect(events, "closed");
            transport(CLUSTER, port);
            expect(events, "connected");
            String peer = " peer=" + peer(port);
            assertThat(logged.all())
                    .containsExactly(
                            "INFO peer-connected" + peer + " versions=" + PeerVersions.SUPPORTED,
                            "INFO peer-connection-lost" + peer,
                            "INFO peer-connected" + peer + " versions=" + PeerVersions.SUPPORTED);
        }
    }

    /** Resets the connection, as the kernel does for a killed process with unread data. */
    private static void resetAfterFirstByte(Socket socket) throws IOException {
        socket.setSoTimeout((int) TIMEOUT_MILLIS);
        assertThat(socket.getInputStream().read()).isNotNegative();
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Test
    void errorsOfTheDecoderAndTlsAreLoggedAsRefusedMessages() throws Exception {
        try (LoggedLines logged = LoggedLines.of(PeerEndpoint.class)) {
            PeerTransport transport = transport(CLUSTER, FreePorts.one());
            transport.endpoint().rejected("a", new DecoderException(new TransportException("a frame too large")));
            transport.endpoint().rejected("b", new DecoderException(new SSLHandshakeException("no certificate")));
            transport.endpoint().rejected("c", new SSLException("not an SSL record"));
            assertThat(logged.all())
                    .containsExactly(
                            "WARN peer-message-refused from=a reason=\"a frame too large\" suppressed=0",
                            "WARN peer-message-refused from=b reason=\"no certificate\" suppressed=0",
                            "WARN peer-message-refused from=c reason=\"not an SSL record\" suppressed=0");
        }
    }

    @Test
    void aMessageLargerThanAFrameIsRefusedBeforeItIsSent() throws Exception {
        int port = FreePorts.one();
        transport(CLUSTER, port);
        PeerTransport client = connectedTo(port);
        assertThatThrownBy(() -> client.call(port, GROUP, KIND, new byte[Frame.BYTES_MAX], TIMEOUT_MILLIS))
                .isInstanceOf(TransportException.class)
                .hasMessageContaining("larger than a frame");
    }

    @Test
    void aSlowLookupOfOneMemberDoesNotDelayTheOthers() throws Exception {
        int port = FreePorts.one();
        transport(CLUSTER, port).handle(GROUP, KIND, CompletableFuture::completedFuture);
        CompletableFuture<InetSocketAddress> slow = new CompletableFuture<>();
        PeerTransport client = transports.create(
                hello(PeerVersions.SUPPORTED, CLUSTER, 7),
                new OneCluster(CLUSTER),
                Map.of(9L, 9, (long) port, port),
                address -> address.getPort() == port ? address : slow.join());
        BlockingQueue<String> events = events(client);
        try {
            client.connect();

            expect(events, "connected");
            assertThat(client.call(port, GROUP, KIND, utf8("1"), TIMEOUT_MILLIS).join())
                    .isEqualTo(utf8("1"));
        } finally {
            slow.complete(InetSocketAddress.createUnresolved("absent", 9));
        }
    }

    @Test
    @Tag("slow")
    void theNextAddressOfAMemberIsTriedIfAnotherNodeIsAtTheFirst() throws Exception {
        List<Integer> ports = FreePorts.find(2);
        for (int port : ports) {
            transport(CLUSTER, port);
        }
        PeerTransport client = transport(CLUSTER, FreePorts.one());
        BlockingQueue<String> events = events(client);
        List<InetSocketAddress> addresses = ports.stream()
                .map(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .toList();

        client.endpoint().eventLoop().execute(() -> client.changeMembers(Map.of((long) ports.get(1), addresses)));
        client.connect();

        assertThat(events.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).startsWith("refused");
        assertThat(events.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo("connected");
    }

    @Test
    @Tag("slow")
    void aConnectionToANodeThatStandsStillIsReplacedAndAnIdleOneIsKept() throws Exception {
        List<Integer> ports = FreePorts.find(2);
        transport(CLUSTER, ports.get(0));
        PeerTransport silent = transport(CLUSTER, ports.get(1));
        BlockingQueue<String> ofIdle = events(connectedTo(ports.get(0)));
        BlockingQueue<String> ofSilent = events(connectedTo(ports.get(1)));
        CompletableFuture<Void> resumed = new CompletableFuture<>();

        silent.endpoint().eventLoop().execute(resumed::join);
        try {
            assertThat(ofSilent.poll(1, TimeUnit.MINUTES)).isEqualTo("lost");
        } finally {
            resumed.complete(null);
        }

        expect(ofSilent, "connected");
        assertThat(ofIdle).isEmpty();
    }
}
