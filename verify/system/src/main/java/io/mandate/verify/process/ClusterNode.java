package io.mandate.verify.process;

import static io.mandate.etcdapi.MandateMetadata.GROUP;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * One member of a {@link ProcessCluster}: its ports and its data directory, which outlive its processes, and the
 * present process, if any. Methods that start or stop must be called by one thread at a time; the others are
 * thread-safe.
 */
public final class ClusterNode {
    /**
     * Answers to ranges can be large: etcd's own limit is 2 GiB, and grpc-java's default of 4 MiB is too small for a
     * watch of the whole history.
     */
    private static final int INBOUND_BYTES_MAX = 256 << 20;

    private static final int HEALTH_TIMEOUT_MILLIS = 2_000;
    private static final Duration POLL = Duration.ofMillis(10);

    private final int index;
    private final String name;
    private volatile ServerBinary binary;
    private final Path directory;
    private final String host;
    private final int clientPort;
    private final int peerPort;
    private final @Nullable ClusterCertificates certificates;
    private final ManagedChannel channel;
    private List<String> commonFlags = List.of();
    private int incarnations;
    private volatile @Nullable ServerProcess process;

    ClusterNode(
            int index,
            String name,
            ServerBinary binary,
            Path directory,
            String host,
            int clientPort,
            int peerPort,
            @Nullable ClusterCertificates certificates) {
        this.certificates = certificates;
        this.index = index;
        this.name = name;
        this.binary = binary;
        this.directory = directory;
        this.host = host;
        this.clientPort = clientPort;
        this.peerPort = peerPort;
        this.channel = channelBuilder().maxInboundMessageSize(INBOUND_BYTES_MAX).build();
    }

    NettyChannelBuilder channelBuilder() {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(host, clientPort);
        return certificates == null ? builder.usePlaintext() : builder.sslContext(certificates.forGrpc("root"));
    }

    private String scheme() {
        return certificates == null ? "http://" : "https://";
    }

    public String name() {
        return name;
    }

    /** {@code host:port} for clients. */
    public String endpoint() {
        return host + ":" + clientPort;
    }

    /** {@code http://host:port} for clients. */
    public String clientUrl() {
        return scheme() + endpoint();
    }

    public String peerUrl() {
        return scheme() + host + ":" + peerPort;
    }

    public int peerPort() {
        return peerPort;
    }

    public Path dataDirectory() {
        return directory.resolve("data");
    }

    /** A channel to this node alone, shared by all callers. The cluster closes it. */
    public ManagedChannel channel() {
        return channel;
    }

    /** As {@link #channel()}, to a group. Group 0 is not named, because etcd has no others. */
    public Channel channel(int group) {
        if (group == 0) {
            return channel;
        }
        Metadata metadata = new Metadata();
        metadata.put(GROUP, Integer.toString(group));
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    /**
     * The latest process of this node, running or ended.
     *
     * @throws IllegalStateException if it was never started
     */
    public ServerProcess process() {
        ServerProcess current = process;
        if (current == null) {
            throw new IllegalStateException(name + " was never started");
        }
        return current;
    }

    public boolean isRunning() {
        ServerProcess current = process;
        return current != null && current.isAlive();
    }

    /** The next process of this node runs another program, as after an upgrade. */
    public void install(ServerBinary other) {
        binary = other;
    }

    /**
     * Starts a process on this node's data, and returns before it is ready. A flag given here replaces the cluster's
     * flag of the same name.
     */
    public ServerProcess launch(String... furtherFlags) {
        if (isRunning()) {
            throw new IllegalStateException(
                    name + " runs already as pid " + process().pid());
        }
        incarnations++;
        List<String> flags = new ArrayList<>(List.of(
                "--name", name,
                "--data-dir", dataDirectory().toString(),
                "--listen-client-urls", clientUrl(),
                "--advertise-client-urls", clientUrl(),
                "--listen-peer-urls", peerUrl(),
                "--initial-advertise-peer-urls", peerUrl()));
        flags.addAll(commonFlags);
        for (String flag : furtherFlags) {
            removeFlag(flags, flag);
        }
        List<String> command = new ArrayList<>(binary.commandOf(index, incarnations - 1));
        command.addAll(flags);
        command.addAll(List.of(furtherFlags));
        createDirectory(directory);
        ServerProcess started =
                ServerProcess.start(name, command, directory, directory.resolve("log-" + incarnations + ".txt"));
        process = started;
        return started;
    }

    /**
     * Waits for the ready line and for a good answer of {@code /health}, which needs a leader.
     *
     * @throws IllegalStateException with the last lines of the log if the process ends first or the timeout passes
     */
    public void awaitReady(Duration timeout) {
        ServerProcess current = process();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        current.awaitReadyLine(timeout);
        while (!isHealthy()) {
            if (!current.isAlive()) {
                throw new IllegalStateException(
                        name + " ended with code " + current.awaitExit(Duration.ZERO) + current.logTail());
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException(name + " was not healthy within " + timeout + current.logTail());
            }
            Pause.of(POLL);
        }
        // The channel has backed off while the node was down, by up to minutes.
        channel.resetConnectBackoff();
    }

    /** Sends SIGKILL, and returns when the process has ended. */
    public void kill9() {
        process().kill9();
    }

    /** Sends SIGTERM, and returns the exit code. */
    public int stop(Duration timeout) {
        ServerProcess current = process();
        current.terminate();
        return current.awaitExit(timeout);
    }

    /** Deletes all data, as a replacement of the disk would. The node must not be running. */
    public void wipe() {
        if (isRunning()) {
            throw new IllegalStateException(name + " is still running: stop it before its data are deleted");
        }
        deleteRecursively(dataDirectory());
    }

    /** Whether {@code /health} answers 200 now. */
    public boolean isHealthy() {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create(clientUrl() + "/health").toURL().openConnection();
            if (certificates != null) {
                ((HttpsURLConnection) connection)
                        .setSSLSocketFactory(certificates.context("root").getSocketFactory());
            }
            connection.setConnectTimeout(HEALTH_TIMEOUT_MILLIS);
            connection.setReadTimeout(HEALTH_TIMEOUT_MILLIS);
            try {
                if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                    return false;
                }
                String body = new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                return body.contains("\"true\"");
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }

    /** Removes {@code --name value} or {@code --name=value}: Go accepts a repeated flag, other parsers refuse it. */
    private static void removeFlag(List<String> flags, String flag) {
        if (!flag.startsWith("--")) {
            return;
        }
        String flagName = flag.split("=", 2)[0];
        flags.removeIf(present -> present.startsWith(flagName + "="));
        int position = flags.indexOf(flagName);
        if (position >= 0) {
            flags.remove(position);
            if (position < flags.size() && !flags.get(position).startsWith("--")) {
                flags.remove(position);
            }
        }
    }

    void useCommonFlags(List<String> flags) {
        commonFlags = List.copyOf(flags);
    }

    void close() {
        channel.shutdownNow();
        ServerProcess current = process;
        if (current != null) {
            current.close();
        }
    }

    static void createDirectory(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void deleteRecursively(Path root) {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name + "[" + endpoint() + "]";
    }
}
