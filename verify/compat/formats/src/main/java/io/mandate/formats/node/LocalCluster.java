package io.mandate.formats.node;

import io.grpc.ManagedChannel;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Nodes in this JVM, and clients of them. It also runs on the jars of the latest release. */
public final class LocalCluster implements AutoCloseable {
    /** Only a fault takes so long. */
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The name of the node of {@link #ofOne}. */
    public static final String ONLY = "only";

    private record Member(Node node, URI clientUrl) {}

    private final Map<String, Member> members = new TreeMap<>();
    private final Deque<Runnable> clientClosings = new ArrayDeque<>();

    LocalCluster() {}

    /** Starts one empty node on free ports, and waits until it serves. */
    public static LocalCluster ofOne(Path directory) throws IOException {
        return of(List.of(ONLY), directory, "http", (name, options) -> {});
    }

    /**
     * Starts a new cluster on free ports, and waits until it serves.
     *
     * @param settings adds to the options of the node with the given name
     */
    public static LocalCluster of(
            List<String> names, Path directory, String peerScheme, BiConsumer<String, NodeOptions.Builder> settings)
            throws IOException {
        Deque<Integer> ports = new ArrayDeque<>(FreePorts.find(2 * names.size()));
        Map<String, URI> peers = new TreeMap<>();
        names.forEach(name -> peers.put(name, url(peerScheme, ports.remove())));
        LocalCluster cluster = new LocalCluster();
        try {
            for (Map.Entry<String, URI> peer : peers.entrySet()) {
                NodeOptions.Builder options = NodeOptions.builder(peer.getKey(), directory.resolve(peer.getKey()))
                        .listenClientUrls(List.of(url("http", ports.remove())))
                        .listenPeerUrl(peer.getValue())
                        .initialCluster(peers);
                settings.accept(peer.getKey(), options);
                cluster.start(options.build());
            }
            cluster.awaitReady();
            return cluster;
        } catch (IOException | RuntimeException failure) {
            cluster.close();
            throw failure;
        }
    }

    static URI url(String scheme, int port) {
        return URI.create(scheme + "://127.0.0.1:" + port);
    }

    void start(NodeOptions options) throws IOException {
        members.put(
                options.name(),
                new Member(Node.start(options), options.listenClientUrls().get(0)));
    }

    void awaitReady() {
        for (Member member : members.values()) {
            member.node()
                    .ready()
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
    }

    /** The names of the nodes that run. */
    public List<String> names() {
        return List.copyOf(members.keySet());
    }

    public URI clientUrl(String name) {
        return member(name).clientUrl();
    }

    /** A new client of group 0, which is closed with this cluster. */
    public EtcdClient client(String name) {
        ManagedChannel channel = member(name).node().inProcess().channel();
        clientClosings.push(channel::shutdownNow);
        return new EtcdClient(channel, 0, "");
    }

    /** A new store on group 0, which is closed with this cluster. */
    public EtcdStore store(String name) {
        EtcdStore store = EtcdStore.connect(
                EtcdOptions.of(List.of(clientUrl(name).getAuthority())).withRequestTimeout(Duration.ofSeconds(30)));
        clientClosings.push(store::close);
        return store;
    }

    private Member member(String name) {
        return Objects.requireNonNull(members.get(name), name);
    }

    void stop(String name) {
        Objects.requireNonNull(members.remove(name), name).node().close();
    }

    @Override
    public void close() {
        clientClosings.forEach(Runnable::run);
        names().forEach(this::stop);
    }
}
