package io.mandate.cli.node;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.NodeException;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.logging.Logging;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseKeepAliveResponse;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * {@code mandate prepare}: runs nodes and clients once, so that the JVM loads their classes. The launcher makes the JVM
 * write these classes to an AOT cache. A later start maps the cache instead of reading and verifying some thousand
 * classes again.
 */
@Command(
        name = "prepare",
        description = {
            "Write an AOT cache of this installation's classes, with which it starts faster on this JVM.",
            "Run this once after unpacking, and again after a copy, a move or a change of the JVM. It takes some"
                    + " seconds. "
                    + "In a clone of the source code it runs by itself."
        },
        mixinStandardHelpOptions = true)
public final class PrepareCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final long SECONDS_MAX = 60;

    @Override
    public Integer call() throws Exception {
        new LogLevel("error").apply();
        Logging.silence();
        Path directory = Files.createTempDirectory("mandate-prepare");
        List<Node> nodes = new ArrayList<>();
        try {
            List<Integer> ports = FreePorts.find(2 * NODES);
            for (int i = 0; i < NODES; i++) {
                nodes.add(Node.start(options(directory, ports, i)));
            }
            for (Node node : nodes) {
                node.ready().get(SECONDS_MAX, TimeUnit.SECONDS);
            }
            for (int port : ports.subList(0, NODES)) {
                use(port);
            }
            rehearse(ports.getFirst());
        } catch (IOException failed) {
            throw new NodeException("cannot run the nodes whose classes are cached: " + failed.getMessage());
        } finally {
            nodes.forEach(Node::close);
            delete(directory);
        }
        return ExitCode.OK;
    }

    /**
     * Runs {@code mandate rehearse} through the launcher, which writes the AOT cache of the client commands. The
     * caller's {@code MANDATE_*} variables are removed, because they are meant for another store.
     */
    private static void rehearse(int port) throws IOException, InterruptedException {
        String launcher = System.getProperty("mandate.launcher");
        if (launcher == null) {
            throw new SettingException("only the launcher writes AOT caches: run 'mandate prepare' of a distribution");
        }
        ProcessBuilder commands =
                new ProcessBuilder("sh", launcher, "rehearse", "127.0.0.1:" + port).redirectErrorStream(true);
        commands.environment().keySet().removeIf(name -> name.startsWith("MANDATE_"));
        Process rehearsal = commands.start();
        String printed = new String(rehearsal.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (rehearsal.waitFor() != ExitCode.OK) {
            throw new NodeException(
                    "no AOT cache was written; everything still works, but starts more slowly: " + printed.strip());
        }
    }

    /** Reads flags as {@code mandate server} does, so that those classes are cached too. */
    private static NodeOptions options(Path directory, List<Integer> ports, int node) {
        String cluster = IntStream.range(0, NODES)
                .mapToObj(member -> "n" + member + "=" + url(ports.get(NODES + member)))
                .collect(Collectors.joining(","));
        List<String> flags = List.of(
                "--name=n" + node,
                "--data-dir=" + directory.resolve("n" + node),
                "--listen-client-urls=" + url(ports.get(node)),
                "--advertise-client-urls=" + url(ports.get(node)),
                "--listen-peer-urls=" + url(ports.get(NODES + node)),
                "--initial-advertise-peer-urls=" + url(ports.get(NODES + node)),
                "--initial-cluster=" + cluster);
        return new ServerCommand().configure(flags, Map.of()).options();
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static void use(int port) throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forTarget("dns:///127.0.0.1:" + port)
                .usePlaintext()
                .build();
        try {
            ByteString key = ByteString.copyFromUtf8("key");
            PutRequest put = PutRequest.newBuilder().setKey(key).build();
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
            kv.put(put);
            kv.range(RangeRequest.newBuilder().setKey(key).build());
            kv.txn(TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                    .build());
            long lease = LeaseGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS)
                    .leaseGrant(
                            LeaseGrantRequest.newBuilder().setTTL(SECONDS_MAX).build())
                    .getID();
            First<LeaseKeepAliveResponse> renewed = new First<>();
            LeaseGrpc.newStub(channel)
                    .leaseKeepAlive(renewed)
                    .onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            First<WatchResponse> watched = new First<>();
            WatchGrpc.newStub(channel)
                    .watch(watched)
                    .onNext(WatchRequest.newBuilder()
                            .setCreateRequest(
                                    WatchCreateRequest.newBuilder().setKey(key).setStartRevision(1))
                            .build());
            renewed.answer.get(SECONDS_MAX, TimeUnit.SECONDS);
            watched.answer.get(SECONDS_MAX, TimeUnit.SECONDS);
        } finally {
            channel.shutdownNow();
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** The first response of a stream, or its failure. */
    private static final class First<T> implements StreamObserver<T> {
        final CompletableFuture<T> answer = new CompletableFuture<>();

        @Override
        public void onNext(T next) {
            answer.complete(next);
        }

        @Override
        public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            answer.completeExceptionally(new IllegalStateException("the stream ended without a response"));
        }
    }
}
