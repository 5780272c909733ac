package io.mandate.formats.node;

import static io.mandate.formats.node.LocalCluster.TIMEOUT;
import static io.mandate.testkit.Eventually.eventually;

import io.mandate.keyspace.api.RestorePlan;
import io.mandate.server.NodeOptions;
import io.mandate.server.auth.AuthOptions;
import io.mandate.server.backup.BackupFile;
import io.mandate.server.backup.Restore;
import io.mandate.server.files.Sha256;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicaOptions;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The nodes of the fixtures' cluster. A data directory has the peer URLs of all members, so their ports are fixed. They
 * lie below the ranges from which other tests pick theirs.
 *
 * <p>This object listens on the peer port of each member that does not run, so that no node calls another program. A
 * second build on the same machine waits for these ports.
 */
public final class FixtureNodes implements AutoCloseable {
    public static final int GROUPS = 3;

    /** The members that vote in the fixture: {@code c} has been removed, and {@code d} has joined later. */
    public static final List<String> VOTERS = List.of("a", "b", "d");

    /** A member that was added and has never started. */
    public static final String LEARNER = "e";

    static final List<String> INITIAL_MEMBERS = List.of("a", "b", "c");

    private static final String NAMES = "eabcd";
    private static final int FIRST_PORT = 11_380;
    private static final String TOKEN = "fixture";

    private final Path directory;
    private final Map<String, ServerSocket> vacant = new TreeMap<>();
    private final LocalCluster cluster = new LocalCluster();

    /** Each node has its data directory below {@code directory}, under its name. */
    public FixtureNodes(Path directory) {
        this.directory = directory;
        NAMES.chars().mapToObj(Character::toString).forEach(this::occupy);
    }

    private void occupy(String name) {
        eventually("port " + peerUrl(name).getPort() + " is free", TIMEOUT, () -> tryToOccupy(name), bound -> bound);
    }

    private boolean tryToOccupy(String name) throws IOException {
        try {
            vacant.put(
                    name,
                    new ServerSocket(
                            peerUrl(name).getPort(),
                            0,
                            InetAddress.getByName(peerUrl(name).getHost())));
            return true;
        } catch (BindException taken) {
            return false;
        }
    }

    public static URI peerUrl(String name) {
        return url(2 * NAMES.indexOf(name));
    }

    private static URI url(int number) {
        return LocalCluster.url("http", FIRST_PORT + number);
    }

    /** Starts nodes of the fixtures' cluster, and waits until they serve. */
    public void start(List<String> names, long snapshotCount) throws IOException {
        for (String name : names) {
            Map<String, URI> initial = new TreeMap<>();
            INITIAL_MEMBERS.forEach(initialMember -> initial.put(initialMember, peerUrl(initialMember)));
            initial.put(name, peerUrl(name));
            launch(name, initial, !INITIAL_MEMBERS.contains(name), snapshotCount);
        }
        cluster.awaitReady();
    }

    /** Starts the cluster of one that {@link #restore} has made. */
    public void startRestored() throws IOException {
        launch("a", Map.of("a", peerUrl("a")), false, RaftSettings.DEFAULT.snapshotCount());
        cluster.awaitReady();
    }

    /** Makes the data directory of a cluster of one, with the revisions and the leases of the backup. */
    public void restore(Path backup) throws IOException {
        Restore.fromBackup(
                BackupFile.open(backup), new RestorePlan(0, false, true), alone(directory.resolve("a")), bytes -> {});
    }

    /** The member {@code a} of a cluster of one, made with classes that the latest release has too. */
    public static ReplicaOptions alone(Path dataDirectory) {
        URI url = peerUrl("a");
        long member = Sha256.id("member\0" + url + "\0" + TOKEN);
        InetSocketAddress address = InetSocketAddress.createUnresolved(url.getHost(), url.getPort());
        RaftSettings any = RaftSettings.DEFAULT;
        return new ReplicaOptions(
                "a" + ReplicaOptions.OF_CLUSTER + TOKEN,
                Sha256.id("cluster\0" + TOKEN + "\0" + url),
                member,
                Map.of(member, address),
                address,
                dataDirectory,
                false,
                new RaftSettings(
                        GROUPS,
                        any.heartbeatMillis(),
                        any.electionTimeoutMillis(),
                        any.snapshotCount(),
                        any.requestBytesMax()),
                url.getScheme(),
                null);
    }

    private void launch(String name, Map<String, URI> initial, boolean joins, long snapshotCount) throws IOException {
        RaftSettings raft = RaftSettings.DEFAULT;
        NodeOptions options = NodeOptions.builder(name, directory.resolve(name))
                .listenClientUrls(List.of(url(2 * NAMES.indexOf(name) + 1)))
                .listenPeerUrl(peerUrl(name))
                .initialCluster(initial)
                .joinExisting(joins)
                .clusterToken(TOKEN)
                .raft(new RaftSettings(
                        GROUPS,
                        raft.heartbeatMillis(),
                        raft.electionTimeoutMillis(),
                        snapshotCount,
                        raft.requestBytesMax()))
                .auth(new AuthOptions(AuthOptions.TOKEN_TTL_MAX, null, AuthOptions.BCRYPT_COST_MIN, false, null))
                .build();
        Objects.requireNonNull(vacant.remove(name)).close();
        cluster.start(options);
    }

    public EtcdClient client(String name) {
        return cluster.client(name);
    }

    /** The first frame that a node sends to the learner, in hexadecimal and without its length. */
    public String helloOf(String name) throws IOException {
        ServerSocket learner = Objects.requireNonNull(vacant.get(LEARNER));
        learner.setSoTimeout((int) TIMEOUT.toMillis());
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            try (Socket call = learner.accept()) {
                call.setSoTimeout((int) TIMEOUT.toMillis());
                DataInputStream in = new DataInputStream(call.getInputStream());
                byte[] frame = in.readNBytes(in.readInt());
                if (new String(frame, StandardCharsets.ISO_8859_1)
                        .contains(peerUrl(name).toString())) {
                    return HexFormat.of().formatHex(frame);
                }
            }
        }
        throw new IOException("no hello with the peer URL of " + name + " came within " + TIMEOUT);
    }

    public void stop(String name) {
        cluster.stop(name);
        occupy(name);
    }

    public void stopAll() {
        cluster.names().forEach(this::stop);
    }

    @Override
    public void close() throws IOException {
        stopAll();
        cluster.close();
        for (ServerSocket socket : vacant.values()) {
            socket.close();
        }
    }
}
