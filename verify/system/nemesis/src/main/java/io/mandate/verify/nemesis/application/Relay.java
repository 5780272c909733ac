package io.mandate.verify.nemesis.application;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The way from one instance to one port of this machine. While it is cut, it holds back all bytes, and delivers them
 * afterwards, as TCP does when a partition heals. So an old request can arrive late. It can also reset its connections,
 * as a proxy or a firewall does. Thread-safe.
 */
final class Relay implements Closeable {
    private static final int BUFFER_BYTES = 16 << 10;

    /** An end of a connection. */
    enum Side {
        CLIENT,
        SERVER
    }

    /** One connection through the relay. */
    private static final class Link {
        final Socket client;
        final Socket server;
        /** Then neither side learns anything more from the other. */
        volatile boolean severed;

        Link(Socket client, Socket server) {
            this.client = client;
            this.server = server;
        }

        void reset(Side... sides) {
            severed = true;
            for (Side side : sides) {
                try (Socket socket = side == Side.CLIENT ? client : server) {
                    socket.setSoLinger(true, 0);
                } catch (IOException alreadyClosed) {
                    // Nothing is left to reset.
                }
            }
        }
    }

    private final int serverPort;
    private final ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Set<Link> open = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Boolean> healed = CompletableFuture.completedFuture(true);
    private volatile boolean heldBack;

    Relay(int serverPort) throws IOException {
        this.serverPort = serverPort;
        start(this::accept);
    }

    String hostAndPort() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    void cut() {
        heldBack = false;
        healed = new CompletableFuture<>();
    }

    /** Returns whether anything was held back. */
    boolean heal() {
        healed.complete(true);
        return heldBack;
    }

    boolean hasConnections() {
        return !open.isEmpty();
    }

    /**
     * Sends a TCP reset to these sides of each present connection. A side that is not named stays open, and what it
     * sends is lost. New connections work.
     */
    void reset(Side... sides) {
        List.copyOf(open).forEach(link -> link.reset(sides));
    }

    /** Resets the sides that {@link #reset} has left open, and returns whether it had found a connection. */
    boolean finishResets() {
        List<Link> severed = open.stream().filter(link -> link.severed).toList();
        for (Link link : severed) {
            link.reset(Side.values());
            open.remove(link);
        }
        return !severed.isEmpty();
    }

    private void awaitHealing() {
        CompletableFuture<Boolean> present = healed;
        if (!present.isDone()) {
            heldBack = true;
            present.join();
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = port.accept();
                start(() -> connect(client));
            }
        } catch (IOException closed) {
            // The scenario is over.
        }
    }

    private void connect(Socket client) {
        awaitHealing();
        Link link;
        try {
            link = new Link(client, new Socket(InetAddress.getLoopbackAddress(), serverPort));
        } catch (IOException serverIsDown) {
            end(client);
            return;
        }
        open.add(link);
        CompletableFuture<Void> answers =
                CompletableFuture.runAsync(() -> pass(link, link.server, client), Relay::start);
        pass(link, client, link.server);
        answers.join();
        if (!link.severed) {
            open.remove(link);
        }
    }

    private void pass(Link link, Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int bytes = in.read(buffer); bytes >= 0 && !link.severed; bytes = in.read(buffer)) {
                awaitHealing();
                to.getOutputStream().write(buffer, 0, bytes);
            }
        } catch (IOException broken) {
            // Closing one side ends the other direction too.
        }
        awaitHealing(); // not even a reset crosses a partition
        if (!link.severed) {
            end(to);
        }
    }

    private static void end(Socket socket) {
        try {
            socket.close();
        } catch (IOException broken) {
            // It has ended all the same.
        }
    }

    @Override
    public void close() throws IOException {
        heal();
        port.close();
        for (Link link : open) {
            end(link.client);
            end(link.server);
        }
    }
}
