package io.mandate.bench.elections;

import static io.mandate.testkit.Eventually.eventually;

import com.google.protobuf.ByteString;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.Percentiles;
import io.mandate.bench.harness.TimedPut;
import io.mandate.bench.harness.Watcher;
import io.mandate.bench.page.Findings;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.LeaseStore;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** The same work at one size and at ten times that, in turn, on three nodes of Mandate. */
final class Growth {
    private static final int EVENTS = 15;

    private interface Work {
        long nanos(String name, int size) throws Exception;
    }

    private Growth() {}

    /** @param size the smaller number of elections, of which the other sizes are multiples */
    static void measure(Findings findings, int size, int rounds, Path directory) throws Exception {
        try (ProcessCluster cluster =
                        ProcessCluster.of(ServerBinary.mandate(), 3, directory).start();
                LeaseStore store = Await.store("etcd://" + String.join(",", cluster.endpoints()))) {
            compare(findings, "elections", size, rounds, (name, count) -> elections(store, name, count));
            compare(findings, "partitions", size, rounds, (name, count) -> partitions(store, name, count));
            compare(findings, "watchers", size, rounds, (name, count) -> watchers(cluster, name, count));
            compare(findings, "keys", 20 * size, rounds, (name, count) -> keys(store, name, count));
        }
    }

    private static void compare(Findings findings, String what, int size, int rounds, Work work) {
        findings.add(what, "size", size);
        try {
            work.nanos(what + "/warm-up", 10 * size);
        } catch (Exception | AssertionError cold) {
            System.err.println("cold nodes did not finish the warm-up: " + cold);
        }
        try {
            for (int round = 0; round < rounds; round++) {
                findings.add(what, "few", work.nanos(what + "/few-" + round, size) / 1e6);
                findings.add(what, "many", work.nanos(what + "/many-" + round, 10 * size) / 1e6);
            }
        } catch (Exception | AssertionError failed) {
            failed.printStackTrace();
            findings.note("The measurement of " + what + " ended with a failure, which its log has.");
        }
    }

    private static long keys(LeaseStore store, String name, int count) {
        long startNanos = System.nanoTime();
        for (int first = 0; first < count; first += LeaseStore.BATCH_MAX) {
            List<ConditionalPut> batch = IntStream.range(first, first + LeaseStore.BATCH_MAX)
                    .mapToObj(i -> new ConditionalPut(name + "/" + i + "/key", 0, "x".repeat(100)))
                    .toList();
            Await.result(store.compareAndSetAll(batch, 0).toCompletableFuture());
        }
        return System.nanoTime() - startNanos;
    }

    private static long elections(LeaseStore store, String name, int count) {
        long startNanos = System.nanoTime();
        List<Election> elections = IntStream.range(0, count)
                .mapToObj(i -> Election.on(store)
                        .name(name + "-" + i)
                        .ttl(LivingLeader.TTL)
                        .join())
                .toList();
        List<CompletableFuture<Leadership>> campaigns =
                elections.stream().map(Election::lead).toList();
        campaigns.forEach(Await::result);
        long nanos = System.nanoTime() - startNanos;
        campaigns.stream().map(led -> led.join().release()).toList().forEach(Await::result);
        elections.stream().map(Election::closeAsync).toList().forEach(Await::result);
        return nanos;
    }

    private static long partitions(LeaseStore store, String name, int count) {
        AtomicInteger owned = new AtomicInteger();
        long startNanos = System.nanoTime();
        try (PartitionMembership member = PartitionedWorkload.of(store, name, count)
                .member("only")
                .ttl(LivingLeader.TTL)
                .joinAsync(partition -> {
                    owned.incrementAndGet();
                    return partition
                            .drainRequested()
                            .exceptionally(lost -> null)
                            .thenRun(owned::decrementAndGet);
                })) {
            Await.result(member.joined());
            eventually("all partitions", () -> owned.get() == count);
            return System.nanoTime() - startNanos;
        }
    }

    private static long watchers(ProcessCluster cluster, String name, int count) throws Exception {
        ByteString key = ByteString.copyFromUtf8(name);
        AtomicInteger events = new AtomicInteger();
        AtomicLong lastNanos = new AtomicLong();
        Watcher.Listener listener = new Watcher.Listener() {
            @Override
            public void event(long modRevision, long nanos) {
                lastNanos.set(nanos);
                events.incrementAndGet();
            }

            // The wait for its event then fails.
            @Override
            public void broken(String reason) {}
        };
        List<String> endpoints = Collections.nCopies(4, cluster.endpoints()).stream()
                .flatMap(List::stream)
                .toList();
        try (Connections connections = new Connections(cluster, endpoints, 1)) {
            List<Watcher> watchers = IntStream.range(0, count)
                    .mapToObj(i -> new Watcher(connections.of(i), key, listener))
                    .toList();
            for (Watcher watcher : watchers) {
                watcher.awaitCreated();
            }
            long[] delays = new long[EVENTS];
            for (int i = 0; i < EVENTS; i++) {
                long sentNanos = TimedPut.send(connections.of(0), key).sentNanos();
                eventually("an event at each watcher", () -> events.compareAndSet(count, 0));
                delays[i] = lastNanos.get() - sentNanos;
            }
            watchers.forEach(Watcher::close);
            return new Percentiles(delays).at(50);
        }
    }
}
