package io.mandate.testkit.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy that injects network faults between a client and a server. It loses a response by closing the connection
 * instead of forwarding what the server has sent, so the client cannot know whether its request took effect. It can
 * also silence, close, reset and partition connections. This class is thread-safe.
 *
 * <pre>{@code
 * try (LossyProxy proxy = new LossyProxy(server.address(), 0.1)) {
 *     store = MyStore.connect(proxy.address());
 * }
 * }</pre>
 */
public final class LossyProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 65_536;

    /** The fixed seed that decides which responses are lost, so that a failed test can be repeated. */
    private static final long SEED = 0;

    /** One end of a proxied connection. */
    public enum Side {
        /** The end at the client. */
        CLIENT,
        /** The end at the server. */
        SERVER
    }

    private final InetSocketAddress server;
    private final double lost;
    private final ServerSocket port;
    private final Random random = new Random(SEED);
    private final Set<Link> open = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable Predicate<String>> requestToLeaveUnanswered = new AtomicReference<>();
    private volatile CompletableFuture<Boolean> healed = CompletableFuture.completedFuture(true);
    private volatile boolean heldBack;
    private volatile boolean lostAnAnswer;
    private volatile boolean tunnels;

    /**
     * Starts a proxy to a server, on a free port of the loopback interface.
     *
     * @param lost the probability, from 0 to 1, that a chunk of data from the server is lost and its connection is
     *     closed
     */
    public LossyProxy(InetSocketAddress server, double lost) throws IOException {
        if (!(lost >= 0 && lost <= 1)) {
            throw new IllegalArgumentException("a fraction of lost answers of " + lost + " is not between 0 and 1");
        }
        this.server = server;
        this.lost = lost;
        this.port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        start(this::accept);
    }

    /**
     * Starts a proxy to a port of the loopback interface. The proxy injects no faults until you call one of its
     * methods.
     */
    public static LossyProxy to(int serverPort) throws IOException {
        return new LossyProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort), 0);
    }

    /** Returns the address to which clients connect. */
    public InetSocketAddress address() {
        return new InetSocketAddress(port.getInetAddress(), port.getLocalPort());
    }

    /** Returns the port of {@link #address}. */
    public int port() {
        return port.getLocalPort();
    }

    /**
     * Makes the proxy act as an HTTP proxy for new connections. Each {@code CONNECT} request gets a tunnel to the
     * proxy's server, whichever host the request names.
     */
    public void grantTunnels() {
        tunnels = true;
    }

    /**
     * Relays the next request that matches a predicate, and closes its connection when the server responds.
     *
     * @param request tests each chunk of data that is read from a client, decoded as ISO 8859-1
     */
    public void loseAnswerTo(Predicate<String> request) {
        requestToLeaveUnanswered.set(request);
    }

    /** Returns whether the proxy has closed a connection instead of forwarding a response. */
    public boolean hasLostAnAnswer() {
        return lostAnAnswer;
    }

    /** Returns whether any connection is open on at least one side. */
    public boolean hasConnections() {
        return !open.isEmpty();
    }

    /**
     * Silently drops all further traffic on the open connections, as a firewall does after it has forgotten them.
     * Neither side sees the other side close. New connections work normally.
     */
    public void silenceConnections() {
        open.forEach(link -> link.silent = true);
    }

    /** Closes all open connections on both sides. New connections work normally. */
    public void breakConnections() {
        for (Link link : List.copyOf(open)) {
            open.remove(link);
            link.close();
        }
    }

    /**
     * Sends a TCP reset to the given sides of each open connection. The other side stays open until
     * {@link #finishResets} is called, and whatever it sends is lost. New connections work normally.
     */
    public void resetConnections(Side... sides) {
        List.copyOf(open).forEach(link -> link.reset(sides));
    }

    /** Resets both sides of the connections that were reset or silenced, and returns whether there were any. */
    public boolean finishResets() {
        List<Link> silent = open.stream().filter(link -> link.silent).toList();
        for (Link link : silent) {
            link.reset(Side.values());
            open.remove(link);
        }
        return !silent.isEmpty();
    }

    /**
     * Simulates a network partition by holding back all data, new connections and closes until {@link #heal} is called.
     * Everything is then delivered, as TCP would deliver it, so an old request can arrive late.
     */
    public synchronized void partition() {
        if (healed.isDone()) {
            heldBack = false;
            healed = new CompletableFuture<>();
        }
    }

    /** Ends a {@link #partition}, and returns whether the partition held anything back. */
    public synchronized boolean heal() {
        healed.complete(true);
        return heldBack;
    }

    /** Stops the proxy, and closes all connections. */
    @Override
    public void close() throws IOException {
        port.close();
        breakConnections();
        heal();
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "mandate-lossy-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!port.isClosed()) {
            try {
                Socket client = port.accept();
                start(() -> serve(new Link(client)));
            } catch (IOException abortedOrClosed) {
                // Ignore the failure, and go on accepting clients until the port is closed.
            }
        }
    }

    private void serve(Link link) {
        awaitHealing();
        try {
            link.connect();
        } catch (IOException serverIsDown) {
            link.close();
            return;
        }
        open.add(link);
        if (port.isClosed()) {
            link.close();
        }
        CompletableFuture<Void> answers = CompletableFuture.runAsync(() -> pass(link, Side.SERVER), LossyProxy::start);
        pass(link, Side.CLIENT);
        answers.join();
        if (!link.silent) {
            open.remove(link);
        }
    }

    private void pass(Link link, Side sender) {
        Socket to = link.socket(sender == Side.CLIENT ? Side.SERVER : Side.CLIENT);
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = link.socket(sender).getInputStream();
            for (int bytes = in.read(buffer); bytes >= 0; bytes = in.read(buffer)) {
                if (link.silent) {
                    continue;
                }
                if (sender == Side.CLIENT) {
                    inspectRequest(link, buffer, bytes);
                } else if (link.losesNextAnswer || random.nextDouble() < lost) {
                    lostAnAnswer = true;
                    break;
                }
                awaitHealing();
                to.getOutputStream().write(buffer, 0, bytes);
            }
        } catch (IOException broken) {
            // Either side has closed the connection.
        }
        awaitHealing();
        if (!link.silent) {
            // Close the receiver's socket, which ends the other direction too. Data that a partition held back has been
            // delivered by now.
            end(to);
        }
    }

    private void inspectRequest(Link link, byte[] buffer, int bytes) {
        Predicate<String> wanted = requestToLeaveUnanswered.get();
        if (wanted != null
                && wanted.test(new String(buffer, 0, bytes, ISO_8859_1))
                && requestToLeaveUnanswered.compareAndSet(wanted, null)) {
            link.losesNextAnswer = true;
        }
    }

    private void awaitHealing() {
        CompletableFuture<Boolean> present = healed;
        if (!present.isDone()) {
            heldBack = true;
            present.join();
        }
    }

    private static void end(Socket socket) {
        try {
            socket.close();
        } catch (IOException broken) {
            // The socket is closed all the same.
        }
    }

    /** One connection through the proxy. */
    private final class Link {
        private final Socket client;
        private final Socket toServer = new Socket();

        /** Whether the proxy drops all data and closes on this connection, in both directions. */
        volatile boolean silent;

        volatile boolean losesNextAnswer;

        Link(Socket client) {
            this.client = client;
        }

        Socket socket(Side side) {
            return side == Side.CLIENT ? client : toServer;
        }

        void connect() throws IOException {
            toServer.connect(new InetSocketAddress(server.getAddress(), server.getPort()));
            toServer.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
            if (tunnels) {
                // Skip the CONNECT headers. Buffering loses no data, because the client waits for the response.
                BufferedReader head = new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1));
                for (String line = head.readLine(); line != null && !line.isEmpty(); ) {
                    line = head.readLine();
                }
                client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(ISO_8859_1));
            }
        }

        void reset(Side... sides) {
            silent = true;
            for (Side side : sides) {
                try (Socket socket = socket(side)) {
                    // Closing then sends RST in place of FIN.
                    socket.setSoLinger(true, 0);
                } catch (IOException alreadyClosed) {
                    // Nothing is left to reset.
                }
            }
        }

        void close() {
            end(client);
            end(toServer);
        }
    }
}
