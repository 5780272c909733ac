package io.mandate.cli.top;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Scrapes the metrics of all nodes concurrently and repeatedly. At most one request per node is in flight, and at most
 * one for the list of nodes, so a node that hangs blocks only one thread. Confined to one thread.
 */
public final class Sampler implements AutoCloseable {
    private static final Scrape SILENT = Scrape.failed("no answer in time");

    private final Supplier<List<Target>> list;
    private final MetricsReader reader;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Target, Future<Scrape>> requests = new HashMap<>();
    private final Map<Target, Scrape> earlier = new HashMap<>();
    private CompletableFuture<List<Target>> listing;
    private List<Target> targets;

    /**
     * Creates a sampler and lists the nodes; a failure of {@code list} is thrown. If a later listing fails, the nodes
     * stay the same.
     */
    public Sampler(Supplier<List<Target>> list, MetricsReader reader) {
        this.list = list;
        this.reader = reader;
        this.targets = list.get();
        this.listing = CompletableFuture.completedFuture(targets);
    }

    /** The figures since the last call. An answer that takes longer than {@code waitMax} counts for a later call. */
    public Frame sample(Duration waitMax) throws InterruptedException {
        if (listing.isDone()) {
            targets = listing.exceptionally(unreachable -> targets).join();
            listing = CompletableFuture.supplyAsync(list, threads);
            requests.keySet().retainAll(targets);
            earlier.keySet().retainAll(targets);
        }
        targets.forEach(this::request);
        long endNanos = System.nanoTime() + waitMax.toNanos();
        List<NodeFigures> nodes = new ArrayList<>();
        for (Target target : targets) {
            Scrape now = answer(target, endNanos);
            nodes.add(new NodeFigures(target.name(), earlier.getOrDefault(target, SILENT), now));
            if (now.error == null) {
                earlier.put(target, now);
            }
        }
        return new Frame(Instant.now(), nodes);
    }

    private Future<Scrape> request(Target target) {
        return requests.computeIfAbsent(target, idle -> threads.submit(() -> reader.read(idle)));
    }

    private Scrape answer(Target target, long endNanos) throws InterruptedException {
        try {
            Scrape scrape = request(target).get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            requests.remove(target);
            return scrape;
        } catch (TimeoutException late) {
            return SILENT;
        } catch (ExecutionException bug) {
            throw new CompletionException(bug.getCause());
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
