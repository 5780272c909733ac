package io.mandate.store.kubernetes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Stands between a client and a server, as a firewall that can forget the connections it has. */
final class Relay implements AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ServerSocket entrance = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final int target;
    private final boolean tunnels;
    private volatile Object generation = new Object();

    /** @param target the port of the server */
    Relay(int target) throws IOException {
        this(target, false);
    }

    private Relay(int target, boolean tunnels) throws IOException {
        this.target = target;
        this.tunnels = tunnels;
        threads.execute(this::accept);
    }

    /** A proxy for HTTP that answers each CONNECT with a tunnel to one port, whichever was asked for. */
    static Relay tunnel(int target) throws IOException {
        return new Relay(target, true);
    }

    private static void grantTunnel(Socket client) throws IOException {
        BufferedReader head =
                new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
        if (head.lines().anyMatch(String::isEmpty)) {
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        }
    }

    int port() {
        return entrance.getLocalPort();
    }

    /** From now on, nothing passes on the connections that there are, and nobody is told. */
    void forgetConnections() {
        generation = new Object();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = entrance.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                sockets.addAll(List.of(client, server));
                if (tunnels) {
                    grantTunnel(client);
                }
                Object present = generation;
                threads.execute(() -> pass(client, server, present));
                threads.execute(() -> pass(server, client, present));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void pass(Socket from, Socket to, Object present) {
        byte[] bytes = new byte[8_192];
        try {
            for (int read = from.getInputStream().read(bytes);
                    read >= 0;
                    read = from.getInputStream().read(bytes)) {
                if (generation == present) {
                    to.getOutputStream().write(bytes, 0, read);
                }
            }
        } catch (IOException closed) {
            // As above, or the client has given up.
        }
    }

    @Override
    public void close() throws IOException {
        entrance.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
    }
}
