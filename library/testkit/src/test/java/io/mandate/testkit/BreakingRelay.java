package io.mandate.testkit;

import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;

/** Relays one connection to a database on this machine, and closes it in the place of the answer to its commit. */
final class BreakingRelay implements AutoCloseable {
    private final List<Closeable> sockets = new CopyOnWriteArrayList<>();
    private volatile boolean commits;

    /** Returns the port to connect to. */
    int start(int databasePort) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        ServerSocket listener = new ServerSocket(0, 1, loopback);
        sockets.add(listener);
        run(() -> {
            Socket client = listener.accept();
            sockets.add(client);
            Socket database = new Socket(loopback, databasePort);
            sockets.add(database);
            run(() -> client.getInputStream().transferTo(database.getOutputStream()));
            relayAnswers(database, client);
        });
        return listener.getLocalPort();
    }

    private void relayAnswers(Socket database, Socket client) throws IOException {
        try (client;
                database) {
            byte[] buffer = new byte[8_192];
            int read;
            while ((read = database.getInputStream().read(buffer)) >= 0 && !commits) {
                client.getOutputStream().write(buffer, 0, read);
            }
        }
    }

    /** The data source that leads through this relay, which learns from it when the commit is sent. */
    DataSource breakingAtCommit(DataSource relayed) {
        ClassLoader loader = getClass().getClassLoader();
        return (DataSource) Proxy.newProxyInstance(loader, new Class<?>[] {DataSource.class}, (source, get, none) -> {
            Connection connection = relayed.getConnection();
            // H2 prepares its COMMIT by a request of its own at the first use.
            connection.setAutoCommit(false);
            connection.commit();
            return Proxy.newProxyInstance(loader, new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                if (method.getName().equals("commit")) {
                    commits = true;
                }
                try {
                    return method.invoke(connection, arguments);
                } catch (InvocationTargetException thrown) {
                    throw thrown.getCause();
                }
            });
        });
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void run(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException closed) {
                        // The relay ends with its sockets.
                    }
                },
                "breaking-relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
