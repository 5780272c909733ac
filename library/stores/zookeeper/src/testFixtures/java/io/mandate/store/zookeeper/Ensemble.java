package io.mandate.store.zookeeper;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** ZooKeeper servers, each in a process of its own. */
public final class Ensemble implements AutoCloseable {
    /** So long that no test passes because ZooKeeper's client has noticed something by itself. */
    private static final String SESSION_MILLIS = "60000";

    private final List<Integer> ports = new ArrayList<>();
    private final List<StoreProcess> servers = new ArrayList<>();

    private Ensemble(int size, List<String> settings, List<String> jvmOptions) throws IOException {
        List<String> lines = new ArrayList<>(settings);
        for (int i = 1; i <= size; i++) {
            ports.add(StoreProcess.freePort());
            if (size > 1) {
                lines.add("server." + i + "=127.0.0.1:" + StoreProcess.freePort() + ":" + StoreProcess.freePort());
            }
        }
        for (int i = 0; i < size; i++) {
            int server = i;
            servers.add(StoreProcess.start(directory -> command(server, directory, lines, jvmOptions)));
        }
    }

    /** Starts servers, and waits until they serve. */
    public static Ensemble start(int size) {
        return start(size, List.of(), List.of());
    }

    /**
     * As {@link #start(int)}.
     *
     * @param settings lines of {@code zoo.cfg}
     * @param jvmOptions of the servers' JVMs
     */
    public static Ensemble start(int size, List<String> settings, List<String> jvmOptions) {
        try {
            Ensemble ensemble = new Ensemble(size, settings, jvmOptions);
            try {
                IntStream.range(0, size).forEach(ensemble::awaitServing);
                return ensemble;
            } catch (AssertionError late) {
                ensemble.close();
                throw late;
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private List<String> command(int server, Path directory, List<String> settings, List<String> jvmOptions)
            throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "dataDir=" + directory,
                "clientPort=" + ports.get(server),
                "clientPortAddress=127.0.0.1",
                "maxClientCnxns=0",
                "minSessionTimeout=" + SESSION_MILLIS,
                "maxSessionTimeout=" + SESSION_MILLIS,
                "initLimit=10",
                "syncLimit=5",
                "admin.enableServer=false"));
        lines.addAll(settings);
        Files.write(directory.resolve("zoo.cfg"), lines);
        Files.writeString(directory.resolve("myid"), String.valueOf(server + 1));
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx96m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                // Nothing here tests what survives a power failure.
                "-Dzookeeper.forceSync=no"));
        command.addAll(jvmOptions);
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                QuorumPeerMain.class.getName(),
                directory.resolve("zoo.cfg").toString()));
        return command;
    }

    /** For clients: all servers. */
    public String addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    int portOf(int server) {
        return ports.get(server);
    }

    int size() {
        return servers.size();
    }

    private void awaitServing(int server) {
        eventually("server " + server + " serves", () -> mode(server), mode -> {
            if (!servers.get(server).isAlive()) {
                throw new AssertionError("server " + server + " has ended: " + log(server));
            }
            return !mode.isEmpty();
        });
    }

    private String log(int server) {
        try {
            return Files.readString(servers.get(server).log());
        } catch (IOException unreadable) {
            return unreadable.toString();
        }
    }

    /** Waits until a server leads the ensemble. */
    int leader() {
        return eventually(
                "a server leads",
                () -> IntStream.range(0, size())
                        .filter(server -> mode(server).equals("leader"))
                        .findFirst()
                        .orElse(-1),
                leader -> leader >= 0);
    }

    /** "leader", "follower" or "standalone"; empty if the server does not serve. */
    private String mode(int server) {
        return status(server, "Mode: ");
    }

    /** ZooKeeper and its version. */
    String product() {
        return "ZooKeeper " + status(0, "Zookeeper version: ").replaceAll("-.*", "");
    }

    /** How many packets clients have sent to the first server. */
    public long requests() {
        return Long.parseLong(status(0, "Received: "));
    }

    /** A line of the status that a server reports; empty if it does not serve. */
    private String status(int server, String name) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(server))) {
            socket.setSoTimeout(1_000);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .map(line -> line.substring(name.length()))
                    .findFirst()
                    .orElse("");
        } catch (IOException notYet) {
            return "";
        }
    }

    StoreProcess server(int server) {
        return servers.get(server);
    }

    /** Starts a killed server again, and waits until it serves. */
    void restart(int server) throws IOException {
        servers.get(server).restart();
        awaitServing(server);
    }

    @Override
    public void close() throws IOException {
        for (StoreProcess server : servers) {
            server.close();
        }
    }
}
