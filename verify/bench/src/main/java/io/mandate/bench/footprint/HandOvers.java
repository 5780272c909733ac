package io.mandate.bench.footprint;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.Stores;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Times orderly hand-overs in queues of three candidates, each with a store of its own. It prints each time in
 * milliseconds, after one of the {@link #KINDS}.
 */
final class HandOvers {
    static final List<String> KINDS = List.of("first", "second-later", "second-at-once", "second-of-new-queue");

    private static final int QUEUES = 24;
    private static final long IDLE_MILLIS = 12_000;
    private static final long LATER_MILLIS = 500;

    private final List<Election> candidates = new ArrayList<>();
    private final List<CompletableFuture<Leadership>> queue = new ArrayList<>();

    private HandOvers(String url, String name) {
        for (int i = 0; i < 3; i++) {
            candidates.add(Election.on(Stores.open(url))
                    .name(name)
                    .candidate("host-" + i)
                    .join());
        }
    }

    /** The argument is the URL of the database. */
    public static void main(String[] arguments) throws Exception {
        List<HandOvers> all = new ArrayList<>();
        for (int i = 0; i < QUEUES; i++) {
            all.add(new HandOvers(arguments[0], "queue-" + i));
            all.get(i).enqueue();
        }
        Thread.sleep(IDLE_MILLIS);
        for (int i = 0; i < QUEUES; i++) {
            boolean later = i % 2 == 0;
            all.get(i).handOver("first");
            Thread.sleep(later ? LATER_MILLIS : 0);
            all.get(i).handOver(later ? "second-later" : "second-at-once");
            all.get(i).queue.remove(0).get().close();
        }
        for (HandOvers election : all) {
            election.enqueue();
        }
        for (HandOvers election : all) {
            election.handOver("first-of-new-queue");
            election.handOver("second-of-new-queue");
        }
        System.out.println("done");
        Runtime.getRuntime().halt(0);
    }

    private void enqueue() throws Exception {
        for (Election candidate : candidates) {
            queue.add(candidate.lead());
            while (!candidate
                    .candidates()
                    .exceptionally(starting -> List.of())
                    .get()
                    .contains(candidate.candidate())) {
                Thread.sleep(5);
            }
        }
    }

    private void handOver(String kind) throws Exception {
        Leadership leader = queue.remove(0).get();
        CompletableFuture<Long> began = queue.get(0).thenApply(successor -> System.nanoTime());
        long releasedNanos = System.nanoTime();
        leader.close();
        System.out.println(kind + " " + (began.get() - releasedNanos) / 1e6);
    }
}
