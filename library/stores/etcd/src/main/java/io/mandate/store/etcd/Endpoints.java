package io.mandate.store.etcd;

import io.grpc.ManagedChannel;
import io.mandate.election.store.StoreException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Holds the gRPC channels to the members of an etcd or Mandate cluster, and selects the member that gets the requests.
 * One member is used until it fails, and then the next. Thread-safe.
 */
final class Endpoints implements AutoCloseable {
    /**
     * The kind of requests that a connection carries. Leases have a separate connection. On a shared connection, a
     * renewal would queue behind this process's writes in the client's and the server's socket buffers, and would wait
     * for the flow control window and for the server's limit of streams.
     */
    enum Lane {
        KEYS,
        LEASES
    }

    private final List<Link> keys;
    private final List<Link> leases;
    private final String name;
    private final AtomicInteger current = new AtomicInteger();
    private volatile boolean closed;

    /**
     * Creates an instance that owns the channels and closes them.
     *
     * @param forKeys a channel to each endpoint
     * @param forLeases a channel to each endpoint, in the same order
     * @param group the Raft group to which every call goes
     */
    Endpoints(List<ManagedChannel> forKeys, List<ManagedChannel> forLeases, String name, int group) {
        this.keys = links(forKeys, group);
        this.leases = forLeases.equals(forKeys) ? keys : links(forLeases, group);
        this.name = name;
    }

    private static List<Link> links(List<ManagedChannel> channels, int group) {
        return IntStream.range(0, channels.size())
                .mapToObj(endpoint -> new Link(endpoint, channels.get(endpoint), group, System::nanoTime))
                .toList();
    }

    /** The store's addresses, for messages. */
    String name() {
        return name;
    }

    int count() {
        return keys.size();
    }

    Link current(Lane lane) {
        return (lane == Lane.KEYS ? keys : leases).get(current.get());
    }

    /** Switches to the next endpoint, unless another caller has already switched away from the failed one. */
    void leave(Link failed) {
        int next = (failed.endpoint() + 1) % count();
        if (current.compareAndSet(failed.endpoint(), next)) {
            keys.get(next).connectSoon();
            leases.get(next).connectSoon();
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns the exception for a request that is made after {@link #close}. */
    StoreException closedHere() {
        return new StoreException("the store at " + name + " has been closed here");
    }

    @Override
    public void close() {
        closed = true;
        keys.forEach(Link::close);
        leases.forEach(Link::close);
    }
}
