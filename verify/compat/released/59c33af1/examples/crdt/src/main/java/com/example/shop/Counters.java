package com.example.shop;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.PNCounter;
import org.apache.pekko.cluster.ddata.PNCounterKey;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.pattern.Patterns;

/**
 * Without a leader: one node's replicas of counters that are CRDTs. Reads and writes ask no other node, and Pekko
 * Distributed Data spreads the changes by gossip.
 */
final class Counters implements AutoCloseable {
    static final String VIEWS = "views";
    static final String STOCK = "stock";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ActorSystem system;
    private final Cluster cluster;
    private final DistributedData data;

    Counters(String name, Network network) throws IOException {
        int port = network.openPort(name);
        Map<String, Integer> ports = Map.of(
                "pekko.remote.artery.canonical.port", port, "pekko.remote.artery.bind.port", network.behind(port));
        system = ActorSystem.create(
                "shop",
                ConfigFactory.load(ConfigFactory.parseMap(ports).withFallback(ConfigFactory.defaultApplication())));
        cluster = Cluster.get(system);
        data = DistributedData.get(system);
        // The header of each message has the id of the system that sends it.
        ByteBuffer id = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        id.putLong(cluster.selfUniqueAddress().longUid());
        network.recognize(name, new String(id.array(), ISO_8859_1));
    }

    void join(Counters first) {
        cluster.join(first.cluster.selfAddress());
    }

    void add(String counter, int amount) {
        update(counter, replica -> replica.increment(data.selfUniqueAddress(), amount));
    }

    /** The check and the decrement are one step, but only on this replica: it cannot see a sale on another. */
    String sell() {
        AtomicBoolean sold = new AtomicBoolean();
        update(STOCK, stock -> {
            sold.set(stock.getValue().signum() > 0);
            return sold.get() ? stock.decrement(data.selfUniqueAddress(), 1) : stock;
        });
        return sold.get() ? "sold" : "sold out";
    }

    long value(String counter) {
        return replica(counter).getValue().longValueExact();
    }

    PNCounter replica(String counter) {
        Object answer = ask(new Replicator.Get<>(PNCounterKey.create(counter), Replicator.readLocal()));
        return answer instanceof Replicator.NotFound
                ? PNCounter.create()
                : (PNCounter) ((Replicator.GetSuccess<?>) answer).dataValue();
    }

    /** Returns how many nodes this one hears from, itself included. */
    int reachable() {
        var state = cluster.state();
        return state.members().size() - state.getUnreachable().size();
    }

    private void update(String counter, Function<PNCounter, PNCounter> change) {
        Object answer = ask(new Replicator.Update<>(
                PNCounterKey.create(counter), PNCounter.create(), Replicator.writeLocal(), change));
        if (!(answer instanceof Replicator.UpdateSuccess)) {
            throw new IllegalStateException("the counter " + counter + " was not changed: " + answer);
        }
    }

    private Object ask(Object request) {
        return Patterns.ask(data.replicator(), request, TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
