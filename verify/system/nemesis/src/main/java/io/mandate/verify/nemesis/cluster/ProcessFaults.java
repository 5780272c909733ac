package io.mandate.verify.nemesis.cluster;

import io.mandate.verify.nemesis.cluster.Fault.Injected;
import io.mandate.verify.nemesis.rig.Programs;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Faults of a node's process. */
final class ProcessFaults {
    private static final Duration STARVED = Duration.ofMillis(270);
    private static final Duration RUNNING = Duration.ofMillis(30);

    private static final int DESCRIPTORS_MAX = 400;
    private static final int PROBE_MILLIS_MAX = 10_000;
    private static final byte[] REQUEST =
            "GET /version HTTP/1.1\r\nHost: node\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private ProcessFaults() {}

    static Injected killOne(Testbed unused, Machine victim) {
        victim.node().kill9();
        return () -> {
            victim.node().launch();
            return true;
        };
    }

    static Injected killAll(Testbed testbed, Machine unused) {
        testbed.cluster.killAll();
        return () -> {
            testbed.cluster.nodes().forEach(ClusterNode::launch);
            return true;
        };
    }

    static Injected pause(Testbed unused, Machine victim) {
        victim.process().suspend();
        return () -> {
            victim.process().resume();
            return true;
        };
    }

    /** As the kernel throttles a container: it runs for a tenth of each period. */
    static Injected starve(Testbed testbed, Machine victim) {
        ServerProcess process = victim.process();
        return new Repeated(testbed, () -> {
            process.suspend();
            Pause.of(STARVED);
            process.resume();
            Pause.of(RUNNING);
            return true;
        });
    }

    /**
     * A client leaks more connections than the node may have files. The node must outlive that, and answer its
     * supervisor.
     */
    static Injected leakConnections(Testbed testbed, Machine victim) {
        long pid = victim.process().pid();
        String limit = Programs.run("prlimit", "--pid", pid, "--nofile", "--noheadings", "--output", "SOFT")
                .strip();
        Programs.run("prlimit", "--pid", pid, "--nofile=" + DESCRIPTORS_MAX + ":");
        List<Socket> leaked = new ArrayList<>();
        while (leaked.size() < 2 * DESCRIPTORS_MAX) {
            leaked.add(leak(victim));
        }
        return () -> {
            // Fills what the node's own clients have freed meanwhile.
            IntStream.range(0, DESCRIPTORS_MAX / 10).forEach(more -> leaked.add(leak(victim)));
            try {
                List.of("/livez", "/metrics").forEach(path -> probe(testbed, victim, path));
            } finally {
                leaked.forEach(ProcessFaults::close);
            }
            if (!victim.node().isRunning() || victim.hasLogged("too many open files")) {
                throw new AssertionError(victim + " has run out of descriptors"
                        + victim.process().logTail());
            }
            Programs.run("prlimit", "--pid", pid, "--nofile=" + limit + ":");
            return victim.hasLogged("limit of open files");
        };
    }

    static String monitoringUrl(String host) {
        return "http://" + host + ":2381";
    }

    /** Requires an answer, which may be a failure, because another fault may have stalled the node's disk. */
    private static void probe(Testbed testbed, Machine victim, String path) {
        try {
            HttpURLConnection probe = (HttpURLConnection) URI.create(monitoringUrl(Network.host(victim.index())) + path)
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            probe.setConnectTimeout(PROBE_MILLIS_MAX);
            probe.setReadTimeout(PROBE_MILLIS_MAX);
            testbed.journal.note(victim + " answers " + path + " with " + probe.getResponseCode()
                    + " while its client port is full");
            probe.disconnect();
        } catch (IOException unanswered) {
            throw new AssertionError(
                    victim + " does not answer " + path + " while its client port is full", unanswered);
        }
    }

    private static Socket leak(Machine victim) {
        int port = URI.create(victim.node().clientUrl()).getPort();
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(Network.host(victim.index()), port), 1_000);
            socket.getOutputStream().write(REQUEST);
        } catch (IOException refused) {
            close(socket);
        }
        return socket;
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    static Injected jumpClock(Testbed testbed, Machine victim) {
        testbed.journal.note(
                "the clock of " + victim + " jumps by " + victim.clock().jump(testbed.random));
        return victim.clock()::correct;
    }
}
