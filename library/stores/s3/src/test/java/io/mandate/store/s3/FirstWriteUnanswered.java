package io.mandate.store.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** Relays HTTP, and breaks the connection on which the server answers the first PUT. */
final class FirstWriteUnanswered implements AutoCloseable {
    private final ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final AtomicBoolean written = new AtomicBoolean();

    FirstWriteUnanswered(InetSocketAddress server) throws IOException {
        start(() -> accept(server));
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(InetSocketAddress server) {
        try {
            while (!port.isClosed()) {
                Socket client = port.accept();
                Socket toServer = new Socket(server.getAddress(), server.getPort());
                AtomicBoolean doomed = new AtomicBoolean();
                start(() -> pass(client, toServer, request -> {
                    if (request.startsWith("PUT ") && written.compareAndSet(false, true)) {
                        doomed.set(true);
                    }
                    return true;
                }));
                start(() -> pass(toServer, client, answer -> !doomed.get()));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private static void pass(Socket from, Socket to, Predicate<String> passes) {
        byte[] buffer = new byte[8_192];
        try (from;
                to) {
            int bytes = from.getInputStream().read(buffer);
            while (bytes >= 0 && passes.test(new String(buffer, 0, bytes, ISO_8859_1))) {
                to.getOutputStream().write(buffer, 0, bytes);
                bytes = from.getInputStream().read(buffer);
            }
        } catch (IOException broken) {
            // Either side has closed the connection.
        }
    }

    InetSocketAddress address() {
        return new InetSocketAddress(port.getInetAddress(), port.getLocalPort());
    }

    @Override
    public void close() throws IOException {
        port.close();
    }
}
