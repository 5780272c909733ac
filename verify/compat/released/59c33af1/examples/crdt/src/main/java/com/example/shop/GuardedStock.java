package com.example.shop;

import io.mandate.election.Election;
import io.mandate.election.guard.GuardedWork;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.store.etcd.StoreChanges;
import io.mandate.store.etcd.StoreGuard;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/**
 * With a leader: the stock is a key in Mandate's store, of which each node of the shop embeds a member. A node changes
 * the stock only while it leads, and it can lead only while it reaches a majority.
 */
final class GuardedStock implements AutoCloseable {
    private static final String KEY = "shop/stock";

    private final Node node;
    private final EtcdStore store;
    private final Election election;
    private final StoreGuard guard;

    GuardedStock(String name, Path directory, Map<String, URI> peers, Network network) throws IOException {
        URI own = peers.get(name);
        // A member begins each connection with its peer URL.
        network.recognize(name, own.toString());
        node = Node.start(NodeOptions.builder(name, directory)
                .initialCluster(peers)
                .listenPeerUrl(URI.create("http://127.0.0.1:" + network.behind(own.getPort())))
                .listenClientUrls(List.of(URI.create("http://127.0.0.1:" + FreePorts.one())))
                .build());
        store = EtcdStore.on(node.inProcess().channel());
        election = Election.on(store).name("seller").candidate(name).join();
        guard = StoreGuard.on(store, "shop");
    }

    Future<String> restock(int items) {
        return asLeader("delivery", changes -> {
            changes.put(KEY, Integer.toString(left() + items));
            return "delivered";
        });
    }

    Future<String> sell(String order) {
        return asLeader(order, changes -> {
            int left = left();
            if (left == 0) {
                return "sold out";
            }
            changes.put(KEY, Integer.toString(left - 1));
            return "sold";
        });
    }

    int left() {
        return guard.read(KEY).map(stock -> Integer.parseInt(stock.value())).orElse(0);
    }

    /**
     * Waits to lead, and does the work. If the node is deposed between its read and its write, the guard refuses the
     * write, and the work runs again in a later term. The operation's id keeps it from taking effect twice.
     */
    private Future<String> asLeader(String operation, GuardedWork<StoreChanges, String> work) {
        return election.whileLeadingAsync(term -> guard.once(term, operation, work));
    }

    /** Leaves the election, which takes a majority. */
    void resign() {
        election.close();
    }

    @Override
    public void close() {
        election.close();
        store.close();
        node.close();
    }
}
