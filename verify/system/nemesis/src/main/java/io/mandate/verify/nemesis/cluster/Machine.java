package io.mandate.verify.nemesis.cluster;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.mandate.verify.nemesis.rig.WallClock;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.ServerProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A node with what can fail below it.
 *
 * @param index its place in the cluster and in the {@link Network}
 */
record Machine(int index, ClusterNode node, Network network, Disk disk, WallClock clock) {
    /** These servers live for seconds, and five of them share the processors. */
    private static final String JVM_OPTIONS = "MANDATE_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Xmx256m";

    private static final Duration LONGER_THAN_FSYNC = Duration.ofMillis(500);
    private static final int CONNECT_MILLIS_MAX = 1_000;

    /** The next process of the node runs this server. */
    void install(ServerBinary binary) {
        List<String> program = new ArrayList<>(network.enter(index));
        program.addAll(List.of("env", JVM_OPTIONS));
        program.addAll(clock.environment());
        node.install(binary.behind(program));
    }

    ServerProcess process() {
        return node.process();
    }

    /** Whether the process takes connections of other members. */
    boolean listens() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(Network.host(index), node.peerPort()), CONNECT_MILLIS_MAX);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    /** Whether a thread waits for a disk, and for longer than a sound one takes. */
    boolean hangsOnDisk() {
        return !holdsWithin(LONGER_THAN_FSYNC, () -> !process().waitsForDisk());
    }

    /** Whether the present process has logged this text, in any case. */
    boolean hasLogged(String text) {
        return process().log().toLowerCase(Locale.ROOT).contains(text);
    }

    @Override
    public String toString() {
        return node.name();
    }
}
