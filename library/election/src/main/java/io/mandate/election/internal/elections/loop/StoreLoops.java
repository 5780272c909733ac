package io.mandate.election.internal.elections.loop;

import io.mandate.election.internal.elections.process.ProcessMarks;
import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.internal.time.LoopFactory;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.LeaseStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reference-counted registry of a runtime's {@link StoreLoop}s. Elections with the same store and lease settings
 * share a loop, which is closed when the last of them releases it. Thread-safe.
 */
final class StoreLoops {
    /** Stores are compared by identity: two clients of one cluster are two stores. */
    private record Key(int storeIdentity, LeaseStore store, SessionOptions options) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && key.store == store && key.options.equals(options);
        }

        @Override
        public int hashCode() {
            return 31 * storeIdentity + options.hashCode();
        }
    }

    private static final class Shared {
        final StoreLoop loop;
        int users;

        Shared(StoreLoop loop) {
            this.loop = loop;
        }
    }

    private final LoopFactory factory;
    private final Monitors monitors;
    private final Supplier<ProcessMarks> marks;
    private final Map<Key, Shared> loops = new HashMap<>();
    /** All loops that have not ended, also those that no election uses any more. */
    private final Set<StoreLoop> running = new HashSet<>();

    /** The loops that are not shared and have not ended. */
    private final Set<Scheduler> unshared = new HashSet<>();

    private long opened;
    private boolean closed;

    /**
     * Creates an empty registry.
     *
     * @param marks supplies the marks of this process. It is called only when an election begins, because the first
     *     call reads files
     */
    StoreLoops(LoopFactory factory, Monitors monitors, Supplier<ProcessMarks> marks) {
        this.marks = marks;
        this.monitors = monitors;
        this.factory = factory;
    }

    private static Key key(LeaseStore store, SessionOptions options) {
        LeaseStore adapter = CheckedStore.adapterOf(store);
        return new Key(System.identityHashCode(adapter), adapter, options);
    }

    /** Opens a loop that is not shared. */
    synchronized Scheduler open(String name) {
        requireOpen();
        Scheduler loop = factory.open(name);
        unshared.add(loop);
        return loop;
    }

    synchronized void end(Scheduler opened) {
        opened.close();
        unshared.remove(opened);
    }

    /**
     * Throws if the runtime is closed. A participant that began while the runtime was being closed would otherwise
     * start threads that nobody ends.
     */
    private void requireOpen() {
        if (closed) {
            throw Participants.runtimeClosed();
        }
    }

    /**
     * Returns the shared loop for this store and these options, and creates it on first use. Call {@link #release} once
     * for each call.
     *
     * @param seed the seed of the loop's random choices; ignored if the loop exists
     */
    synchronized StoreLoop use(LeaseStore store, SessionOptions options, long seed) {
        requireOpen();
        Shared shared = loops.computeIfAbsent(key(store, options), _ -> {
            StoreLoop loop = new StoreLoop(
                    store, options, factory.open("mandate-loop-" + ++opened), seed, monitors, marks.get());
            running.add(loop);
            return new Shared(loop);
        });
        shared.users++;
        return shared.loop;
    }

    /**
     * Ends one use of a loop. After the last use, closes the loop, and the future completes when its lease has been
     * revoked. Otherwise the future is already complete.
     */
    synchronized CompletableFuture<Void> release(LeaseStore store, SessionOptions options) {
        Key key = key(store, options);
        Shared shared = loops.get(key);
        if (shared == null || --shared.users > 0) {
            return CompletableFuture.completedFuture(null);
        }
        loops.remove(key);
        return shared.loop.close().thenRun(() -> ended(shared.loop));
    }

    private synchronized void ended(StoreLoop loop) {
        running.remove(loop);
    }

    /** Ends all loops, also those that wait for a store that does not answer. Their leases end by themselves. */
    synchronized void close() {
        closed = true;
        List.copyOf(running).forEach(StoreLoop::end);
        running.clear();
        unshared.forEach(Scheduler::close);
        unshared.clear();
    }
}
