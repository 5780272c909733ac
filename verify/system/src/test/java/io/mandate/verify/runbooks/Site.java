package io.mandate.verify.runbooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.StoreProcess;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.ServerKind;
import io.mandate.verify.process.ServerProcess;
import io.mandate.verify.process.TestedServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Numbered hosts on loopback, on which an operator starts either product with the same flags. */
final class Site implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final ServerKind product;
    private final Path home;
    private final Map<String, String> urls = new HashMap<>();
    private final Map<Integer, ServerProcess> running = new HashMap<>();

    Site(ServerKind product, Path home) {
        this.product = product;
        this.home = home;
    }

    private String url(String use) {
        return urls.computeIfAbsent(use, first -> "http://127.0.0.1:" + freePort());
    }

    private static int freePort() {
        try {
            return StoreProcess.freePort();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    String peerUrl(int host) {
        return url("peer " + host);
    }

    String clientUrl(int host) {
        return url("client " + host);
    }

    /** The flags that a start and a restore share. Each member is named after its host. */
    String member(int host, String volume, int... cluster) {
        return "--name n" + host + " --data-dir " + volume + " --initial-advertise-peer-urls " + peerUrl(host)
                + IntStream.of(cluster)
                        .mapToObj(other -> "n" + other + "=" + peerUrl(other))
                        .collect(Collectors.joining(",", " --initial-cluster ", ""));
    }

    ServerProcess start(int host, String flags) {
        ServerBinary server =
                product == ServerKind.ETCD ? TestedServer.etcd() : ServerBinary.mandate("-XX:TieredStopAtLevel=1");
        String all = flags + " --listen-peer-urls " + peerUrl(host) + " --listen-client-urls " + clientUrl(host)
                + " --advertise-client-urls " + clientUrl(host);
        List<String> command = Stream.concat(server.command().stream(), Stream.of(all.split(" ")))
                .toList();
        running.put(host, ServerProcess.start("host " + host, command, home, home.resolve(host + ".log")));
        return process(host);
    }

    ServerProcess process(int host) {
        return Objects.requireNonNull(running.get(host));
    }

    /** Starts a cluster with the volumes v1, v2 and so on, and writes the key that {@link #assertServe} reads. */
    void found(int... hosts) {
        IntStream.of(hosts).forEach(host -> start(host, member(host, "v" + host, hosts)));
        IntStream.of(hosts).forEach(host -> process(host).awaitReadyLine(PATIENCE));
        etcdctl(hosts[0], "put greeting hello");
    }

    /** Each host has the data, and a write through it reaches the first. */
    void assertServe(int... hosts) {
        for (int host : hosts) {
            process(host).awaitReadyLine(PATIENCE);
            assertThat(etcdctl(host, "get greeting --print-value-only")).isEqualTo("hello");
            String value = UUID.randomUUID().toString();
            etcdctl(host, "put probe " + value);
            assertThat(etcdctl(hosts[0], "get probe --print-value-only")).isEqualTo(value);
        }
    }

    /** Waits until the node logs one of the texts, and checks that it has not served. */
    void assertKeptOut(int host, String... reasons) {
        Eventually.eventually(
                "a refusal",
                PATIENCE,
                process(host)::log,
                log -> Stream.of(reasons).anyMatch(log::contains));
        assertThat(process(host).saysReady()).as(process(host).logTail()).isFalse();
    }

    String awaitEnd(int host) {
        process(host).awaitExit(PATIENCE);
        return process(host).log();
    }

    void stop(int... hosts) {
        IntStream.of(hosts).forEach(host -> process(host).terminate());
        IntStream.of(hosts).forEach(this::awaitEnd);
    }

    /** The id of the member at a host, as another host lists it. */
    String idOf(int host, int asked) {
        return etcdctl(asked, "member list")
                .lines()
                .filter(line -> line.contains(peerUrl(host) + ","))
                .findFirst()
                .orElseThrow()
                .split(",", 2)[0];
    }

    /**
     * Repeats the command until it succeeds, because etcd refuses to change members for five seconds after one has
     * connected.
     */
    String etcdctl(int host, String words) {
        String command = ExternalTool.ETCDCTL_3_5.path() + " --endpoints " + clientUrl(host) + " " + words;
        return Eventually.eventually(words, PATIENCE, () -> attempt(command), result -> result.exitCode == 0).output;
    }

    /** Runs {@code snapshot restore} of the product. */
    String restore(String words) {
        String tool = product == ServerKind.ETCD
                ? ExternalTool.ETCD.path() + "utl"
                : System.getProperty(ServerBinary.MANDATE_LAUNCHER_PROPERTY);
        return run(tool + " snapshot restore " + words);
    }

    String run(String command) {
        Result result = attempt(command);
        assertThat(result.exitCode).as("%s%n%s", command, result).isZero();
        return result.output + result.errors;
    }

    private record Result(int exitCode, String output, String errors) {}

    private Result attempt(String command) {
        try (ServerProcess shell = ServerProcess.start(
                command, List.of("sh", "-ec", "exec 2>errors; " + command), home, home.resolve("output"))) {
            return new Result(shell.awaitExit(PATIENCE), shell.log().strip(), Files.readString(home.resolve("errors")));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        running.values().forEach(ServerProcess::close);
    }
}
