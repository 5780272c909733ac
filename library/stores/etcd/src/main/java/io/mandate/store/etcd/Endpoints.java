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
     * What a connection is for. Leases have their own: on a shared one a renewal would wait behind the writes of this
     * process in both sockets, for the flow control window, and for the server's limit of streams.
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

    /** Changes to the next address, unless another caller already left this one. */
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

    /** The failure of requests after {@link #close}. */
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
