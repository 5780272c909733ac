package io.mandate.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Stands between a client and a server, and loses answers: it sometimes breaks a connection instead of passing on what
 * the server has sent. The client cannot know whether its request took effect. Thread-safe.
 *
 * <pre>{@code
 * try (LossyProxy proxy = new LossyProxy(server.address(), 0.1)) {
 *     store = MyStore.connect(proxy.address());
 * }
 * }</pre>
 */
public final class LossyProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 8_192;

    private final InetSocketAddress server;
    private final double lost;
    private final ServerSocket port;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Set<Socket> silent = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * Opens a port on the loopback interface.
     *
     * @param lost the fraction of lost answers, from 0 to 1
     */
    public LossyProxy(InetSocketAddress server, double lost) throws IOException {
        if (!(lost >= 0 && lost <= 1)) {
            throw new IllegalArgumentException("a fraction of lost answers of " + lost + " is not between 0 and 1");
        }
        this.server = server;
        this.lost = lost;
        this.port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        start("accept", this::accept);
    }

    /** Where clients connect to. */
    public InetSocketAddress address() {
        return new InetSocketAddress(port.getInetAddress(), port.getLocalPort());
    }

    /**
     * From now on nothing passes on the connections that are open, and no side learns of their end, as after a firewall
     * has forgotten them. New connections work.
     */
    public void silenceConnections() {
        silent.addAll(open);
    }

    /** Closes the connections that are open, on both sides. New connections work. */
    public void breakConnections() {
        List.copyOf(open).forEach(this::end);
    }

    private static void start(String name, Runnable task) {
        Thread thread = new Thread(task, "mandate-lossy-proxy-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!closed) {
            try {
                Socket client = port.accept();
                open.add(client);
                Socket toServer = new Socket(server.getAddress(), server.getPort());
                open.add(toServer);
                start("requests", () -> pass(client, toServer, 0));
                start("answers", () -> pass(toServer, client, lost));
            } catch (IOException refusedOrClosed) {
                // The client notices it; others are accepted until the port is closed.
            }
        }
    }

    private void pass(Socket from, Socket to, double breaks) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int bytes = in.read(buffer); bytes >= 0; bytes = in.read(buffer)) {
                if (silent.contains(from)) {
                    continue;
                }
                if (ThreadLocalRandom.current().nextDouble() < breaks) {
                    break;
                }
                out.write(buffer, 0, bytes);
                out.flush();
            }
        } catch (IOException broken) {
            // Either side has closed the connection.
        }
        if (!silent.contains(from)) {
            end(from);
            end(to);
        }
    }

    private void end(Socket socket) {
        open.remove(socket);
        try {
            socket.close();
        } catch (IOException broken) {
            // It is closed all the same.
        }
    }

    /** Breaks all connections. */
    @Override
    public void close() throws IOException {
        closed = true;
        port.close();
        for (Socket socket : open) {
            socket.close();
        }
    }
}
