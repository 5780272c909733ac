package io.mandate.bench.elections;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/** Stands between one client and all servers of a store on loopback, and resets their connections. Thread-safe. */
final class ResettingProxy {
    private static final Pattern SERVER = Pattern.compile("127\\.0\\.0\\.1:(\\d+)");

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ServerSocket> ports = new CopyOnWriteArrayList<>();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    /** The address of the same store through this proxy. */
    String before(String address) {
        return SERVER.matcher(address).replaceAll(server -> "127.0.0.1:" + listen(Integer.parseInt(server.group(1))));
    }

    private int listen(int serverPort) {
        try {
            ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
            ports.add(port);
            threads.execute(() -> accept(port, serverPort));
            return port.getLocalPort();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void accept(ServerSocket port, int serverPort) {
        while (!port.isClosed()) {
            try {
                Socket client = port.accept();
                Socket server = new Socket(port.getInetAddress(), serverPort);
                for (Socket socket : List.of(client, server)) {
                    socket.setTcpNoDelay(true);
                    // Closing then sends RST in place of FIN.
                    socket.setSoLinger(true, 0);
                    open.add(socket);
                }
                threads.execute(() -> pass(client, server));
                threads.execute(() -> pass(server, client));
            } catch (IOException refusedOrClosed) {
                // The client notices it.
            }
        }
    }

    private void pass(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException reset) {
            // Both sides are closed now.
        }
        open.remove(from);
    }

    /** Resets both sides of all connections, and says whether there were any. */
    boolean reset() {
        List<Socket> present = List.copyOf(open);
        present.forEach(ResettingProxy::close);
        return !present.isEmpty();
    }

    /** As {@link #reset}, and refuses new connections. */
    void cut() {
        ports.forEach(ResettingProxy::close);
        reset();
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
