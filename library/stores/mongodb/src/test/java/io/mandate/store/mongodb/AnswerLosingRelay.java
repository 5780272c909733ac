package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** Leads to the primary, and breaks the connection instead of passing on the answer to the first command of a name. */
final class AnswerLosingRelay implements AutoCloseable {
    private static final int BUFFER_BYTES = 65_536;

    private final ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final AtomicBoolean lost = new AtomicBoolean();
    private final List<MongoClient> clients = new ArrayList<>();
    private final String command;

    AnswerLosingRelay(String command) throws IOException {
        this.command = command;
        int primary = Shared.SET.port(Shared.SET.primary());
        start(() -> accept(primary));
    }

    /** Closed with this. */
    MongoClient client(String options) {
        MongoClient client =
                MongoClients.create("mongodb://127.0.0.1:" + port.getLocalPort() + "/?directConnection=true" + options);
        clients.add(client);
        return client;
    }

    boolean hasLostAnAnswer() {
        return lost.get();
    }

    private static void start(Runnable task) {
        Daemons.named("relay").newThread(task).start();
    }

    private void accept(int primary) {
        try {
            while (!port.isClosed()) {
                Socket client = port.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), primary);
                AtomicBoolean doomed = new AtomicBoolean();
                start(() -> pass(client, server, request -> {
                    if (request.contains(command + "\0") && lost.compareAndSet(false, true)) {
                        doomed.set(true);
                    }
                    return true;
                }));
                start(() -> pass(server, client, answer -> !doomed.get()));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private static void pass(Socket from, Socket to, Predicate<String> passes) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            for (int bytes = in.read(buffer);
                    bytes >= 0 && passes.test(new String(buffer, 0, bytes, StandardCharsets.ISO_8859_1));
                    bytes = in.read(buffer)) {
                to.getOutputStream().write(buffer, 0, bytes);
            }
        } catch (IOException broken) {
            // Either side has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        clients.forEach(MongoClient::close);
        port.close();
    }
}
