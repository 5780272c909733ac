package io.mandate.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.FreePorts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Invalid bytes on a peer connection close the connection, and affect nothing else. */
@Timeout(60)
class PeerBytesTest {
    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);
    private static final long CLUSTER = 42;
    private static final int GROUPS = 2;
    private static final int KIND = 7;
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final long SEED = 20_260_302;

    /** The hello of a release with version 2 only: cluster 42, member 7, two groups. */
    private static final String HELLO_OF_VERSION_TWO = "00000033" + "01" + "00" + "0000000000000002" + "4d4e4454"
            + "0002" + "000000000000002a" + "0000000000000007" + "0002" + "00000000000000010000000000000002" + "00";

    private final Queue<Throwable> uncaught = new ConcurrentLinkedQueue<>();
    private final BlockingQueue<Long> received = new LinkedBlockingQueue<>();
    private final TestTransports transports = new TestTransports();
    private PeerTransport transport;
    private int port;

    @BeforeEach
    void listen() throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> uncaught.add(failure));
        port = FreePorts.one();
        transport = transports.listening(hello(PeerVersions.SUPPORTED, 1), new OneCluster(CLUSTER), port);
        transport.receive((from, messages) -> {
            if (messages.readByte() != 1) {
                throw new TransportException("a message that does not begin with 1");
            }
            received.add(from);
        });
        transport.handle(1, KIND, request -> {
            if (request.length == 0) {
                throw new IllegalArgumentException("an empty request");
            }
            return CompletableFuture.completedFuture(request);
        });
    }

    @AfterEach
    void close() {
        transports.close();
        Thread.setDefaultUncaughtExceptionHandler(null);
        assertThat(uncaught).isEmpty();
    }

    private static PeerHello hello(PeerVersions versions, long member) {
        return new PeerHello(versions, CLUSTER, member, GROUPS, new UUID(1, 2), "");
    }

    private static byte[] bytes(ByteBuf frame) {
        byte[] bytes = new byte[frame.readableBytes()];
        frame.readBytes(bytes);
        return bytes;
    }

    private static byte[] frame(int kind, int type, byte[] payload) {
        return ByteBuffer.allocate(Frame.LENGTH_BYTES + Frame.HEADER_BYTES + payload.length)
                .putInt(Frame.HEADER_BYTES + payload.length)
                .put((byte) kind)
                .put((byte) type)
                .putLong(1)
                .put(payload)
                .array();
    }

    /** Puts the right checksums before any bytes, so that malformed frames reach their readers. */
    private static byte[] checked(byte[] frame) {
        ByteBuf afterRoom = HEAP.buffer().writeZero(FrameChecksums.PREFIX_BYTES).writeBytes(frame);
        return bytes(new FrameChecksums().prefixed(afterRoom.skipBytes(FrameChecksums.PREFIX_BYTES)));
    }

    /** A connection of another node. */
    private final class Connection implements AutoCloseable {
        private final Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        private final DataInputStream in = new DataInputStream(socket.getInputStream());
        private int prefixBytes;

        Connection() throws IOException {
            socket.setSoTimeout(TIMEOUT_MILLIS);
        }

        Connection connected() throws IOException {
            return connected(PeerVersions.SUPPORTED);
        }

        Connection connected(PeerVersions versions) throws IOException {
            send(bytes(Frame.hello(HEAP, Frame.KIND_HELLO, hello(versions, 7))));
            assertThat(read()[0]).isEqualTo(Frame.KIND_WELCOME);
            prefixBytes = FrameChecksums.PREFIX_BYTES;
            return this;
        }

        void send(byte[] bytes) throws IOException {
            OutputStream out = socket.getOutputStream();
            out.write(bytes);
            out.flush();
        }

        /** A frame without its checksums and its length. */
        byte[] read() throws IOException {
            in.skipNBytes(prefixBytes);
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            return frame;
        }

        boolean isClosed() throws IOException {
            try {
                while (true) {
                    read();
                }
            } catch (EOFException | SocketException ended) {
                return true;
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private void assertClosesConnection(byte[] sent) throws IOException {
        try (Connection other = new Connection().connected()) {
            other.send(checked(sent));
            assertThat(other.isClosed()).isTrue();
        }
        assertServes();
    }

    private void assertServes() throws IOException {
        try (Connection other = new Connection().connected()) {
            other.send(checked(frame(Frame.KIND_CALL, KIND, new byte[] {0, 1, 5})));
            assertThat(other.read()).startsWith(Frame.KIND_RESPONSE).endsWith(5);
        }
    }

    /** Release 59c33af1 names the versions 2 to 3. */
    @Test
    void aNodeThatAlsoSpeaksVersionTwoIsServed() throws Exception {
        try (Connection other = new Connection().connected(new PeerVersions(2, 3))) {
            other.send(checked(frame(Frame.KIND_CALL, KIND, new byte[] {0, 1, 5})));
            assertThat(other.read()).startsWith(Frame.KIND_RESPONSE).endsWith(5);
        }
    }

    @Test
    void theLayoutOfAHelloIsTheSameInAllVersions() {
        byte[] own = bytes(Frame.hello(HEAP, Frame.KIND_HELLO, hello(new PeerVersions(2, 3), 7)));
        byte[] old = HexFormat.of().parseHex(HELLO_OF_VERSION_TWO);
        old[13] = 3; // the highest version
        old[5] = FrameChecksums.SEALED; // the type and the checksum at the end, which version 2 does not read
        old[3] = (byte) (old[3] + Integer.BYTES);
        assertThat(own).startsWith(old).hasSize(old.length + Integer.BYTES);
    }

    @Test
    void aDamagedFrameIsCountedClosesItsConnectionAndIsNotReceived() throws Exception {
        byte[] messages =
                bytes(new FrameChecksums().prefixed(Frame.bytes(HEAP, Frame.KIND_MESSAGES, 0, 0, new byte[] {1, 2})));
        try (Connection other = new Connection().connected()) {
            other.send(messages);
            assertThat(received.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(7);
            messages[messages.length - 1] ^= 1;
            other.send(messages);
            assertThat(other.isClosed()).isTrue();
        }
        assertThat(received).isEmpty();
        assertThat(transport.meters().damagedFrames()).isEqualTo(1);
        assertServes();
    }

    @Test
    void aDamagedHelloIsNotAnswered() throws Exception {
        // The flag of the seal; version 3 becomes 2; the incarnation, which would be stored for ever.
        for (int at : new int[] {5, 13, 40}) {
            byte[] hello = bytes(Frame.hello(HEAP, Frame.KIND_HELLO, hello(PeerVersions.SUPPORTED, 7)));
            hello[at] ^= 1;
            try (Connection other = new Connection()) {
                other.send(hello);
                assertThatThrownBy(other::read).isInstanceOfAny(EOFException.class, SocketException.class);
            }
        }
        assertThat(transport.meters().damagedFrames()).isEqualTo(3);
    }

    private void assertRefusedAsObsolete(byte[] first, String who) throws IOException {
        try (Connection other = new Connection()) {
            other.send(first);
            assertThat(other.read())
                    .startsWith(Frame.KIND_REFUSED, 0)
                    .asString(StandardCharsets.UTF_8)
                    .contains(who + " speaks peer protocol 2 or an older one", "stop all nodes")
                    .endsWith("which is then upgraded");
            assertThat(other.isClosed()).isTrue();
        }
        assertServes();
    }

    @Test
    void anObsoleteNodeIsRejectedWithTheRemedyInAFrameThatItCanRead() throws Exception {
        byte[] hello = HexFormat.of().parseHex(HELLO_OF_VERSION_TWO);
        assertRefusedAsObsolete(hello, "member 7");
        hello[13] = 0; // a node of data directory format 3 names no highest version
        assertRefusedAsObsolete(hello, "member 7");
    }

    @Test
    void anObsoleteNodeGetsNoPlaceInTheCluster() throws Exception {
        transport.handleJoins(CompletableFuture::completedFuture);
        assertRefusedAsObsolete(frame(Frame.KIND_JOIN, 0, new byte[] {1}), "the node that asks to join");
    }

    @Test
    void aNodeWithoutACommonVersionIsRejectedWithBothRangesAndTheRemedy() throws Exception {
        try (Connection other = new Connection()) {
            other.send(bytes(Frame.hello(HEAP, Frame.KIND_HELLO, hello(new PeerVersions(7, 9), 7))));
            byte[] refusal = other.read();
            assertThat(refusal[0]).isEqualTo(Frame.KIND_REFUSED);
            assertThat(new String(refusal, StandardCharsets.UTF_8))
                    .contains("peer protocol 7 to 9", "speaks 3", "consecutive releases");
            assertThat(other.isClosed()).isTrue();
        }
        assertServes();
    }

    @Test
    void beforeTheHandshakeOnlyAHelloIsAccepted() throws Exception {
        for (int length : new int[] {0, 9, Frame.FIRST_BYTES_MAX + 1, Frame.BYTES_MAX, -1, Integer.MIN_VALUE}) {
            try (Connection unknown = new Connection()) {
                unknown.send(ByteBuffer.allocate(4).putInt(length).array());
                assertThat(unknown.isClosed()).as("length " + length).isTrue();
            }
        }
        assertServes();
    }

    @Test
    void malformedFramesCloseTheConnection() throws Exception {
        assertClosesConnection(frame(99, 0, new byte[0]));
        assertClosesConnection(frame(Frame.KIND_RESPONSE, 0, new byte[0]));
        assertClosesConnection(bytes(Frame.hello(HEAP, Frame.KIND_HELLO, hello(PeerVersions.SUPPORTED, 7))));
        assertClosesConnection(new byte[] {0, 0, 0, 3, 1, 2, 3});
        assertClosesConnection(new byte[] {-1, -1, -1, -1});
        assertClosesConnection(frame(Frame.KIND_MESSAGES, 0, new byte[0]));
        assertClosesConnection(frame(Frame.KIND_MESSAGES, 0, new byte[] {2}));
        assertClosesConnection(frame(Frame.KIND_CALL, KIND, new byte[0]));
        assertClosesConnection(frame(Frame.KIND_CALL, KIND, new byte[] {0}));
        assertClosesConnection(frame(Frame.KIND_CALL, KIND, new byte[] {0, GROUPS, 5}));
        // refused by its handler
        assertClosesConnection(frame(Frame.KIND_CALL, KIND, new byte[] {0, 1}));
    }

    /** The connection stays open: a starting node has no handlers yet, and a newer node may send more messages. */
    @Test
    void aMessageWithoutAHandlerFailsButKeepsTheConnection() throws Exception {
        try (Connection other = new Connection().connected()) {
            other.send(checked(frame(Frame.KIND_CALL, 200, new byte[] {0, 1})));
            assertThat(new String(other.read(), StandardCharsets.UTF_8)).contains("no handler", "200", "group 1");
            other.send(checked(frame(Frame.KIND_CALL, KIND, new byte[] {0, 1, 5})));
            assertThat(other.read()).startsWith(Frame.KIND_RESPONSE).endsWith(5);
        }
    }

    @Test
    void messagesAreReceivedWithTheirSender() throws Exception {
        try (Connection other = new Connection().connected()) {
            other.send(checked(frame(Frame.KIND_MESSAGES, 0, new byte[] {1})));
            assertThat(received.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(7);
        }
    }

    @Test
    void randomAndDamagedBytesAffectOnlyTheirConnection() throws Exception {
        Random random = new Random(SEED);
        List<byte[]> whole = List.of(
                frame(Frame.KIND_CALL, KIND, new byte[] {0, 1, 5, 6}),
                frame(Frame.KIND_MESSAGES, 0, new byte[] {1, 2, 3}));
        for (int round = 0; round < 300; round++) {
            byte[] sent = whole.get(random.nextInt(whole.size())).clone();
            if (random.nextInt(4) == 0) {
                random.nextBytes(sent);
            } else {
                for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                    sent[4 + random.nextInt(sent.length - 4)] = (byte) random.nextInt(256);
                }
            }
            try (Connection other = new Connection().connected()) {
                other.send(checked(sent));
            }
        }
        assertServes();
    }

    /** A node to which the transport connects, and which sends fixed responses. */
    private static final class RespondingNode implements AutoCloseable {
        private final ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        private final List<byte[]> responses = new ArrayList<>();

        private RespondingNode() throws IOException {}

        static RespondingNode answering(byte[] response) throws IOException {
            RespondingNode node = new RespondingNode();
            node.responses.add(response);
            node.start();
            return node;
        }

        /** A node that accepts the connection, and then sends a response. */
        static RespondingNode welcoming(byte[] response) throws IOException {
            RespondingNode node = new RespondingNode();
            node.responses.add(
                    bytes(Frame.hello(HEAP, Frame.KIND_WELCOME, hello(PeerVersions.SUPPORTED, node.port()))));
            node.responses.add(checked(response));
            node.start();
            return node;
        }

        private void start() {
            Thread thread = new Thread(this::run, "answering");
            thread.setDaemon(true);
            thread.start();
        }

        int port() {
            return socket.getLocalPort();
        }

        private void run() {
            try (Socket connection = socket.accept()) {
                DataInputStream in = new DataInputStream(connection.getInputStream());
                int prefixBytes = 0;
                for (byte[] response : responses) {
                    in.skipNBytes(prefixBytes);
                    in.readFully(new byte[in.readInt()]);
                    connection.getOutputStream().write(response);
                    prefixBytes = FrameChecksums.PREFIX_BYTES;
                }
                while (in.read() >= 0) {
                    // until the connection is closed
                }
            } catch (IOException ended) {
                // the connection is closed
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /** A transport that connects to a node, and is connected. */
    private PeerTransport connectedTo(RespondingNode other) {
        PeerTransport client =
                transports.create(hello(PeerVersions.SUPPORTED, 1), new OneCluster(CLUSTER), other.port());
        CompletableFuture<Void> connected = new CompletableFuture<>();
        client.addListener(new PeerListener() {
            @Override
            public void connected(long member) {
                connected.complete(null);
            }
        });
        client.connect();
        connected.orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
        return client;
    }

    /** A malformed response once left the caller waiting for ever: the call was removed, but not completed. */
    @Test
    void aMalformedResponseFailsTheCall() throws Exception {
        for (byte[] response :
                List.of(frame(Frame.KIND_CALL, 0, new byte[0]), new byte[] {0, 0, 0, 1, 5}, new byte[] {-1, 0, 0, 0})) {
            try (RespondingNode other = RespondingNode.welcoming(response)) {
                PeerTransport client = connectedTo(other);
                assertThatThrownBy(() -> client.call(other.port(), 0, KIND, new byte[0], TIMEOUT_MILLIS)
                                .join())
                        .rootCause()
                        .isInstanceOf(TransportException.class);
            }
        }
    }

    @Test
    void aNodeThatDoesNotAnswerTheHelloIsNotConnected() throws Exception {
        for (byte[] response : List.of(
                frame(Frame.KIND_RESPONSE, 0, new byte[0]),
                frame(Frame.KIND_WELCOME, 0, new byte[3]),
                frame(Frame.KIND_WELCOME, 0, new byte[Frame.FIRST_BYTES_MAX]))) {
            try (RespondingNode other = RespondingNode.answering(response)) {
                PeerTransport client =
                        transports.create(hello(PeerVersions.SUPPORTED, 1), new OneCluster(CLUSTER), other.port());
                client.connect();
                assertThat(client.isConnected(other.port())).isFalse();
            }
        }
        assertServes();
    }
}
