package io.mandate.verify.process;

import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.StatusResponse;
import io.mandate.fixtures.ServedStore;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one cluster, as processes on this machine.
 *
 * <pre>{@code
 * try (ProcessCluster cluster = ProcessCluster.of(ServerBinary.mandate(), 3, tempDir).start()) {
 *     cluster.node(cluster.awaitLeader()).kill9();
 *     ...
 * }
 * }</pre>
 *
 * All files are in a new directory below the given one. {@link #close()} deletes it, unless the system property
 * {@value #KEEP_PROPERTY} is set. Start, stop and restart must be called by one thread at a time; the other methods are
 * thread-safe.
 */
public final class ProcessCluster implements AutoCloseable {
    /** Set this property to examine logs and data after a test. */
    public static final String KEEP_PROPERTY = "mandate.verify.keep";

    /** Three JVMs need seconds to start on a busy machine with two cores. */
    public static final Duration READY_TIMEOUT = Duration.ofMinutes(1);

    /** Mandate stops in order within 5 s; the rest is for a busy machine. */
    public static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final long STATUS_MILLIS_MAX = 2_000;
    private static final int PORT_ATTEMPTS = 3;

    private final ServerBinary binary;
    private final Path directory;
    private final List<String> extraFlags;
    private final List<String> hosts;
    private final int size;
    private final @Nullable ClusterCertificates certificates;
    private List<ClusterNode> nodes = List.of();

    private ProcessCluster(ServerBinary binary, List<String> hosts, Path directory, List<String> extraFlags) {
        this.binary = binary;
        this.hosts = List.copyOf(hosts);
        this.size = hosts.size();
        this.directory = directory;
        this.extraFlags = extraFlags;
        this.certificates = binary.mutualTls() ? new ClusterCertificates(directory) : null;
        createNodes();
    }

    /**
     * Creates a cluster on loopback that is not yet started.
     *
     * @param parent an existing directory, in which the cluster creates its own
     * @param extraFlags flags for every node, besides those that name the node and its peers
     */
    public static ProcessCluster of(ServerBinary binary, int nodes, Path parent, String... extraFlags) {
        if (nodes < 1) {
            throw new IllegalArgumentException("nodes: " + nodes);
        }
        return at(binary, Collections.nCopies(nodes, "127.0.0.1"), parent, extraFlags);
    }

    /** As {@link #of}, with the address of each node. */
    public static ProcessCluster at(ServerBinary binary, List<String> hosts, Path parent, String... extraFlags) {
        try {
            Path directory =
                    Files.createTempDirectory(parent, binary.kind() + "-").toAbsolutePath();
            return new ProcessCluster(binary, hosts, directory, List.of(extraFlags));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot make a directory in " + parent, e);
        }
    }

    /**
     * Starts all nodes and waits until all are ready. If one fails, all are stopped and the files deleted.
     *
     * @throws IllegalStateException with the last lines of the failed node's log
     */
    public ProcessCluster start() {
        boolean ready = false;
        try {
            startOnFreePorts();
            ready = true;
            return this;
        } finally {
            if (!ready) {
                close();
            }
        }
    }

    public ServerKind kind() {
        return binary.kind();
    }

    public int size() {
        return size;
    }

    /** The cluster's own directory, for files that should be deleted with it. */
    public Path directory() {
        return directory;
    }

    /** Those of a cluster with TLS. */
    public ClusterCertificates certificates() {
        return Objects.requireNonNull(certificates, "the cluster has no TLS");
    }

    /** A further channel to one of the {@link #endpoints}; under TLS with the certificate of root. */
    public NettyChannelBuilder channelBuilder(String endpoint) {
        return node(endpoints().indexOf(endpoint)).channelBuilder();
    }

    public ClusterNode node(int index) {
        return nodes.get(index);
    }

    public List<ClusterNode> nodes() {
        return nodes;
    }

    /** {@code host:port} of every node, in order. */
    public List<String> endpoints() {
        return nodes.stream().map(ClusterNode::endpoint).toList();
    }

    /** {@code http://host:port} of every node, in order. */
    public List<String> clientUrls() {
        return nodes.stream().map(ClusterNode::clientUrl).toList();
    }

    /** Returns this started cluster as a store. Closing the store closes the cluster. */
    public ServedStore asStore() {
        ServedStore.FailOver failOver = () -> {
            int leader = awaitLeader();
            node(leader).kill9();
            return () -> restart(leader);
        };
        List<Integer> ports =
                clientUrls().stream().map(url -> URI.create(url).getPort()).toList();
        String address = "etcd://" + String.join(",", endpoints());
        return new ServedStore(address, ports, proxies -> "etcd://" + proxies, failOver, this::close);
    }

    /**
     * Index of the running node that reports itself as leader, with the highest term if there are several; empty if
     * none does.
     */
    public OptionalInt leader() {
        return leader(0);
    }

    /** As {@link #leader()}, for one group. */
    public OptionalInt leader(int group) {
        OptionalInt leader = OptionalInt.empty();
        long leaderTerm = -1;
        for (int i = 0; i < size; i++) {
            Optional<StatusResponse> answer = node(i).isRunning() ? statusIfAnswered(i, group) : Optional.empty();
            if (answer.isPresent() && saysItLeads(answer.get()) && answer.get().getRaftTerm() > leaderTerm) {
                leader = OptionalInt.of(i);
                leaderTerm = answer.get().getRaftTerm();
            }
        }
        return leader;
    }

    /** Index of the leader; waits up to 30 s for an election. */
    public int awaitLeader() {
        return awaitLeader(0);
    }

    /** As {@link #awaitLeader()}, for one group. */
    public int awaitLeader(int group) {
        long deadlineNanos = System.nanoTime() + LEADER_TIMEOUT.toNanos();
        OptionalInt leader = leader(group);
        while (leader.isEmpty()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException("no leader within " + LEADER_TIMEOUT + logTails());
            }
            Pause.of(POLL);
            leader = leader(group);
        }
        return leader.getAsInt();
    }

    /** The status that a node reports, or the gRPC error. */
    public StatusResponse status(int index) {
        return status(index, 0);
    }

    private StatusResponse status(int index, int group) {
        return MaintenanceGrpc.newBlockingStub(node(index).channel(group))
                .withDeadlineAfter(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    /** Starts a stopped node on its old data, with its old flags and these, and waits until it is ready. */
    public void restart(int index, String... furtherFlags) {
        node(index).launch(furtherFlags);
        node(index).awaitReady(READY_TIMEOUT);
    }

    /** Starts all stopped nodes together and waits until all are ready. */
    public void restartAll() {
        nodes.stream().filter(node -> !node.isRunning()).forEach(ClusterNode::launch);
        nodes.forEach(node -> node.awaitReady(READY_TIMEOUT));
    }

    /** Sends SIGTERM to all running nodes at once, and returns when all have ended. */
    public void stopAll() {
        List<ClusterNode> running =
                nodes.stream().filter(ClusterNode::isRunning).toList();
        running.forEach(node -> node.process().terminate());
        running.forEach(node -> node.process().awaitExit(STOP_TIMEOUT));
    }

    /** Sends SIGKILL to all running nodes at once, and returns when all have ended. */
    public void killAll() {
        nodes.stream().filter(ClusterNode::isRunning).parallel().forEach(ClusterNode::kill9);
    }

    /** The last lines of all nodes' logs, for the message of a failure. */
    public String logTails() {
        return nodes.stream().map(node -> node.process().logTail()).collect(Collectors.joining());
    }

    @Override
    public void close() {
        closeNodes();
        if (System.getProperty(KEEP_PROPERTY) == null) {
            ClusterNode.deleteRecursively(directory);
        }
    }

    private void startOnFreePorts() {
        for (int attempt = 1; ; attempt++) {
            nodes.forEach(ClusterNode::launch);
            try {
                nodes.forEach(node -> node.awaitReady(READY_TIMEOUT));
                return;
            } catch (IllegalStateException e) {
                if (attempt == PORT_ATTEMPTS || !lostItsPort()) {
                    throw e;
                }
                // Another program took a port between the check and the start.
                closeNodes();
                nodes.forEach(ClusterNode::wipe);
                createNodes();
            }
        }
    }

    /** A node that is starting, stopping or paused does not answer, and so is not known to lead. */
    private Optional<StatusResponse> statusIfAnswered(int index, int group) {
        try {
            return Optional.of(status(index, group));
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    private static boolean saysItLeads(StatusResponse status) {
        return status.getLeader() != 0
                && status.getLeader() == status.getHeader().getMemberId();
    }

    private boolean lostItsPort() {
        return nodes.stream()
                .anyMatch(node -> !node.isRunning()
                        && node.process().log().toLowerCase(Locale.ROOT).contains("address already in use"));
    }

    private void createNodes() {
        List<ClusterNode> created = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            String name = "n" + (i + 1);
            created.add(new ClusterNode(
                    i, name, binary, directory.resolve(name), hosts.get(i), freePort(), freePort(), certificates));
        }
        List<String> flags = new ArrayList<>(List.of(
                "--initial-cluster",
                created.stream().map(node -> node.name() + "=" + node.peerUrl()).collect(Collectors.joining(",")),
                "--initial-cluster-state",
                "new",
                "--initial-cluster-token",
                directory.getFileName().toString()));
        if (certificates != null) {
            flags.addAll(certificates.nodeFlags());
        }
        flags.addAll(extraFlags);
        created.forEach(node -> node.useCommonFlags(flags));
        nodes = List.copyOf(created);
    }

    /** As {@link StoreProcess#freePort}, without a checked exception. */
    public static int freePort() {
        try {
            return StoreProcess.freePort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void closeNodes() {
        nodes.forEach(ClusterNode::close);
    }
}
