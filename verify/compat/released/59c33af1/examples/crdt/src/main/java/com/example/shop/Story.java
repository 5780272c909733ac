package com.example.shop;

import static com.example.shop.Counters.STOCK;
import static com.example.shop.Counters.VIEWS;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A shop on three nodes goes through a network partition: {@code Story DIRECTORY}. It counts its views in a CRDT, and
 * keeps its stock in two ways: in a CRDT, and under a leader. Each figure that is printed was read from a node.
 */
public final class Story {
    /** Only ends a run that would hang. */
    private static final long STEP_SECONDS_MAX = 120;

    private Story() {}

    /** One node of the shop. */
    private record Shop(Counters crdt, GuardedStock guarded) implements AutoCloseable {
        static Shop start(String name, Path directory, Map<String, URI> peers, Network network) throws IOException {
            return new Shop(
                    new Counters(name, network), new GuardedStock(name, directory.resolve(name), peers, network));
        }

        @Override
        public void close() {
            guarded.close();
            crdt.close();
        }
    }

    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createTempDirectory(Path.of(arguments[0]), "shop");
        try (Network network = new Network()) {
            Map<String, URI> peers = new HashMap<>();
            for (String name : List.of("A", "B", "C")) {
                peers.put(name, URI.create("http://127.0.0.1:" + network.openPort(name)));
            }
            try (Shop a = Shop.start("A", directory, peers, network);
                    Shop b = Shop.start("B", directory, peers, network);
                    Shop c = Shop.start("C", directory, peers, network)) {
                tell(network, a, b, c);
                Stream.of(a, b, c).forEach(shop -> shop.guarded.resign());
            }
        }
    }

    private static void tell(Network network, Shop a, Shop b, Shop c) throws Exception {
        Stream.of(a, b, c).forEach(shop -> shop.crdt.join(a.crdt));
        a.crdt.add(STOCK, 1);
        answer(c.guarded.restock(1));
        await("all nodes know the stock", () -> agree(STOCK, a, b, c));
        await("all nodes reach each other", () -> Stream.of(a, b, c).allMatch(shop -> shop.crdt.reachable() == 3));
        say("A shop on the nodes A, B and C has %d item left.", c.crdt.value(STOCK));

        network.cutOff("C");
        say("%nA partition cuts C off. Both sides get page views, and customers at C and at A order the item.");
        // C's customer is first, and would get the item if C could lead.
        long orderedNanos = System.nanoTime();
        Future<String> orderAtC = c.guarded.sell("order-at-C");
        await("both sides notice the partition", () -> a.crdt.reachable() == 2 && c.crdt.reachable() == 1);

        a.crdt.add(VIEWS, 3);
        b.crdt.add(VIEWS, 2);
        c.crdt.add(VIEWS, 4);
        await("A and B agree on the views", () -> agree(VIEWS, a, b));
        sayViews(a, b, c);
        say("  stock, as a CRDT:       C says \"%s\", A says \"%s\"", c.crdt.sell(), a.crdt.sell());
        String soldAtA = answer(a.guarded.sell("order-at-A"));
        long waitedSeconds = Duration.ofNanos(System.nanoTime() - orderedNanos).toSeconds();
        String stateAtC = orderAtC.isDone() ? "has answered" : "still waits after " + waitedSeconds + " s";
        say("  stock, under a leader:  C %s, A says \"%s\"", stateAtC, soldAtA);

        network.heal();
        say("%nThe partition heals, and gossip merges the CRDTs.");
        await("the CRDTs converge", () -> agree(VIEWS, a, b, c) && agree(STOCK, a, b, c));
        sayViews(a, b, c);
        say("  stock, as a CRDT:       %d left", c.crdt.value(STOCK));
        String soldAtC = answer(orderAtC);
        say("  stock, under a leader:  %d left, C says \"%s\"", c.guarded.left(), soldAtC);
    }

    /** Compares whole replicas: two that have not yet merged can have the same value. */
    private static boolean agree(String counter, Shop... shops) {
        return Stream.of(shops)
                        .map(shop -> shop.crdt.replica(counter))
                        .distinct()
                        .count()
                == 1;
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException, TimeoutException {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() >= STEP_SECONDS_MAX) {
                throw new TimeoutException("not within " + STEP_SECONDS_MAX + " s: " + what);
            }
            Thread.sleep(50);
        }
    }

    private static String answer(Future<String> request) throws Exception {
        return request.get(STEP_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private static void sayViews(Shop a, Shop b, Shop c) {
        say(
                "  views, as a CRDT:       A counts %d, B counts %d, C counts %d",
                a.crdt.value(VIEWS), b.crdt.value(VIEWS), c.crdt.value(VIEWS));
    }

    private static void say(String line, Object... figures) {
        System.out.println(line.formatted(figures));
    }
}
