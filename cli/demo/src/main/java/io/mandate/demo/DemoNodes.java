package io.mandate.demo;

import io.mandate.election.store.LeaseStore;
import io.mandate.server.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The store of the demo: the nodes of one cluster, processes on loopback with their data in a temporary directory; or a
 * store that is there already, without nodes. Confined to one thread.
 */
final class DemoNodes implements AutoCloseable {
    private final List<Integer> clientPorts;
    private final List<Integer> peerPorts;
    private final List<DemoNode> nodes = new ArrayList<>();
    private final List<CandidateProcess> candidates = new CopyOnWriteArrayList<>();
    private final Path directory;
    private final Waiting waiting;
    private final String store;
    private final @Nullable DemoCertificates certificates;

    private DemoNodes(Path directory, List<Integer> ports, Waiting waiting, @Nullable String otherStore, boolean tls)
            throws IOException {
        this.certificates = tls ? DemoCertificates.create(directory) : null;
        this.directory = directory;
        this.waiting = waiting;
        int count = ports.size() / 2;
        this.clientPorts = ports.subList(0, count);
        this.peerPorts = ports.subList(count, 2 * count);
        String members = String.join(",", endpoints());
        this.store = Objects.requireNonNullElse(
                otherStore,
                certificates == null ? "etcd://" + members : "etcds://" + members + certificates.parameters());
    }

    /** Starts the nodes, and returns when all are ready. */
    static DemoNodes start(int count, boolean tls, Waiting waiting) throws IOException, InterruptedException {
        DemoNodes started =
                new DemoNodes(Files.createTempDirectory("mandate-demo"), FreePorts.find(2 * count), waiting, null, tls);
        Runtime.getRuntime().addShutdownHook(new Thread(started::close, "demo-clean-up"));
        try {
            for (int i = 0; i < count; i++) {
                started.nodes.add(started.launch(i));
            }
            started.awaitReady();
            return started;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            started.close();
            throw failed;
        }
    }

    /** No nodes, for candidates on a store that is there already. */
    static DemoNodes none(String address, Waiting waiting) throws IOException {
        DemoNodes none = new DemoNodes(Files.createTempDirectory("mandate-demo"), List.of(), waiting, address, false);
        Runtime.getRuntime().addShutdownHook(new Thread(none::close, "demo-clean-up"));
        return none;
    }

    boolean isEmpty() {
        return nodes.isEmpty();
    }

    /** The name of an election or a workload; in a store that stays, no earlier demo has used it. */
    String nameInStore(String name) {
        return nodes.isEmpty() ? directory.getFileName() + "-" + name : name;
    }

    /** The address of the store, for {@link io.mandate.election.store.Stores}. */
    String store() {
        return store;
    }

    private void awaitReady() throws InterruptedException {
        for (DemoNode node : nodes) {
            waiting.until(node.name() + " to be ready", node::isReady);
        }
    }

    /** Restarts the nodes that were killed, and returns when they are ready. */
    void startKilled() throws IOException, InterruptedException {
        for (int i = 0; i < nodes.size(); i++) {
            if (!nodes.get(i).isAlive()) {
                nodes.set(i, launch(i));
            }
        }
        awaitReady();
    }

    String name(int node) {
        return "node-" + (node + 1);
    }

    List<String> endpoints() {
        return clientPorts.stream().map(port -> "127.0.0.1:" + port).toList();
    }

    LeaseStore connect() throws InterruptedException {
        return waiting.forValue("the store to answer", () -> DemoStore.tried(store));
    }

    void kill(int node) throws InterruptedException {
        waiting.release(nodes.get(node));
        nodes.get(node).kill();
    }

    /** A directory for files of candidates, deleted with the nodes. */
    Path workplace(String name) {
        return directory.resolve(name);
    }

    /** Starts a candidate. The demo fails if it ends by itself; it ends with the nodes at the latest. */
    CandidateProcess startCandidate(String name, List<String> arguments, String log) {
        CandidateProcess candidate = CandidateProcess.start(name, OwnJvm.command(arguments), directory.resolve(log));
        candidates.add(candidate);
        waiting.need(candidate);
        return candidate;
    }

    private DemoNode launch(int node) throws IOException {
        String host = (certificates == null ? "http" : "https") + "://127.0.0.1:";
        String clientUrl = host + clientPorts.get(node);
        String peerUrl = host + peerPorts.get(node);
        String cluster = IntStream.range(0, clientPorts.size())
                .mapToObj(i -> name(i) + "=" + host + peerPorts.get(i))
                .collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(List.of(
                "server",
                "--name",
                name(node),
                "--data-dir",
                directory.resolve(name(node)).toString(),
                "--listen-client-urls",
                clientUrl,
                "--advertise-client-urls",
                clientUrl,
                "--listen-peer-urls",
                peerUrl,
                "--initial-advertise-peer-urls",
                peerUrl,
                "--initial-cluster",
                cluster,
                "--log-level",
                "warn"));
        if (certificates != null) {
            arguments.addAll(certificates.nodeFlags());
        }
        DemoNode launched =
                DemoNode.start(name(node), OwnJvm.command(arguments), directory.resolve(name(node) + ".log"));
        waiting.need(launched);
        return launched;
    }

    @Override
    public synchronized void close() {
        for (CandidateProcess candidate : candidates) {
            waiting.release(candidate);
            candidate.close();
        }
        try {
            for (DemoNode node : nodes) {
                waiting.release(node);
                node.kill();
            }
            deleteDirectory();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void deleteDirectory() {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException left) {
            System.err.println("mandate: " + directory + " could not be deleted: " + left);
        }
    }
}
