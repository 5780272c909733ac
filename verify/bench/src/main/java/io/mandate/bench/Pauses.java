package io.mandate.bench;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.TxnResponse;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Fills a store nearly to its quota, overwrites it as fast as it can, and reports the pauses of its nodes' JVMs. */
@Command(name = "pauses", mixinStandardHelpOptions = true, showDefaultValues = true)
final class Pauses implements Callable<Integer> {

    /** A quarter of the default election timeout. */
    private static final double PAUSE_MILLIS_MAX = 250;

    /** What the quota counts for a key of this benchmark beside its value. */
    private static final int KEY_BYTES = 100 + 10;

    private static final int OUTSTANDING = 4;

    /** A prime, so that the overwrites reach every key, in an order that scatters the garbage over the heap. */
    private static final long STRIDE = 1_000_000_007;

    @Option(names = "--heap", description = "The heap of each node, in MB; the quota is half of it.")
    private int heapMegabytes = 1_024;

    @Option(names = "--value-bytes", description = "The size of each value.")
    private int valueBytes = 100;

    @Option(names = "--nodes", description = "The nodes of the cluster.")
    private int nodes = 3;

    @Option(names = "--passes", description = "How often every key is overwritten.")
    private double passes = 2;

    @Option(names = "--jvm", description = "A further option for the nodes' JVMs.")
    private List<String> jvmOptions = new ArrayList<>();

    @Option(names = "--flag", description = "A further flag for the nodes, as --flag=--election-timeout=5000.")
    private List<String> flags = new ArrayList<>();

    private final Deque<ListenableFuture<TxnResponse>> outstanding = new ArrayDeque<>();
    private long revision;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Pauses()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, ExecutionException, InterruptedException {
        long quotaBytes = (long) heapMegabytes << 19;
        jvmOptions.addAll(List.of("-Xmx" + heapMegabytes + "m", "-Xlog:gc,gc+cpu:file=gc.log:uptime:filecount=0"));
        flags.add("--quota-backend-bytes=" + quotaBytes);
        ServerBinary binary = ServerBinary.mandate(jvmOptions.toArray(String[]::new));
        try (ProcessCluster cluster = ProcessCluster.of(
                        binary, nodes, Files.createDirectories(Path.of("target")), flags.toArray(String[]::new))
                .start()) {
            load(cluster, quotaBytes);
            double longestMillis = 0;
            for (ClusterNode node : cluster.nodes()) {
                CollectorLog log =
                        CollectorLog.of(Files.readAllLines(node.dataDirectory().resolveSibling("gc.log")));
                System.out.printf(
                        "%s: %s; resident %d MB, CPU time %.0f s%n",
                        node.name(),
                        log,
                        node.process().residentBytes() >> 20,
                        node.process().cpuSeconds());
                longestMillis = Math.max(longestMillis, log.longestMillis());
            }
            return longestMillis <= PAUSE_MILLIS_MAX ? 0 : 1;
        }
    }

    /** The keys take 85% of the quota, and their history up to 10% before it is compacted. */
    private void load(ProcessCluster cluster, long quotaBytes) throws ExecutionException, InterruptedException {
        int leader = cluster.awaitLeader();
        KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(cluster.node(leader).channel());
        long keys = quotaBytes * 85 / 100 / (KEY_BYTES + valueBytes);
        long betweenCompactions = keys * 10 / 85;
        long startNanos = System.nanoTime();
        write(kv, 0, keys, keys);
        long overwrites = (long) (passes * keys);
        long largestBytes = 0;
        for (long done = 0; done < overwrites; done += betweenCompactions) {
            write(kv, done, done + betweenCompactions, keys);
            largestBytes = Math.max(largestBytes, cluster.status(leader).getDbSize());
            kv.compact(CompactionRequest.newBuilder()
                            .setRevision(revision)
                            .setPhysical(true)
                            .build())
                    .get();
        }
        System.out.printf(
                "heap %d MB, up to %d MB of data: %d keys of %d bytes, %d overwrites, %.0f s%n",
                heapMegabytes,
                largestBytes >> 20,
                keys,
                valueBytes,
                overwrites,
                (System.nanoTime() - startNanos) / 1e9);
    }

    private void write(KVGrpc.KVFutureStub kv, long from, long to, long keys)
            throws ExecutionException, InterruptedException {
        ByteString value = ByteString.copyFrom(new byte[valueBytes]);
        int perRequest = Math.max(1, Math.min(128, (1 << 20) / (KEY_BYTES + valueBytes)));
        for (long next = from; next < to; ) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (; next < to && puts.getSuccessCount() < perRequest; next++) {
                ByteString key = ByteString.copyFromUtf8(Long.toString(1_000_000_000 + next * STRIDE % keys));
                puts.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)));
            }
            outstanding.add(kv.txn(puts.build()));
            awaitAllBut(OUTSTANDING - 1);
        }
        awaitAllBut(0);
    }

    private void awaitAllBut(int left) throws ExecutionException, InterruptedException {
        while (outstanding.size() > left) {
            revision = Math.max(revision, outstanding.remove().get().getHeader().getRevision());
        }
    }
}
