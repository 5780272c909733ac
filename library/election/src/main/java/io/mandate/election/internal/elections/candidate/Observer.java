package io.mandate.election.internal.elections.candidate;

import io.mandate.election.Leader;
import io.mandate.election.internal.elections.loop.StoreLoop;
import io.mandate.election.internal.elections.origin.Origin;
import io.mandate.election.internal.elections.origin.OriginReader;
import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.Entry;
import io.mandate.election.store.Watch;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Reports the leader of an election on every change. Of several quick changes it may report only the last. It follows
 * the store's watch, and polls slowly in case the watch is stalled. Thread-safe.
 */
public final class Observer implements AutoCloseable {
    private final StoreLoop loop;
    private final String election;
    private final long pollNanos;
    private final Consumer<Optional<Leader>> listener;
    private final Executor callbacks;
    private final Set<Observer> open;
    private final Watch watch;
    private Optional<Optional<Leader>> reported = Optional.empty();
    /**
     * The first entry of the queue when the leader was last reported. The outer optional is empty before the first
     * report, and the inner optional is empty if the queue had no candidate.
     */
    private Optional<Optional<Entry>> seen = Optional.empty();

    private boolean asking;
    private boolean askAgain;
    private volatile boolean closed;

    /**
     * Starts observing the election.
     *
     * @param open the open observers of the candidate; this observer removes itself from the set when it is closed
     */
    Observer(
            StoreLoop loop,
            String election,
            long pollNanos,
            Consumer<Optional<Leader>> listener,
            Executor callbacks,
            Set<Observer> open) {
        this.loop = loop;
        this.election = election;
        this.pollNanos = pollNanos;
        this.listener = listener;
        this.callbacks = callbacks;
        this.open = open;
        Scheduler scheduler = loop.scheduler();
        this.watch =
                loop.store().watchKeys(CandidateKeys.prefix(election), key -> scheduler.execute(() -> changed(key)));
        scheduler.execute(this::poll);
    }

    /**
     * Reads the leader again, unless the key belongs to another election whose name begins with this election's name.
     */
    private void changed(Optional<String> key) {
        if (key.isEmpty() || CandidateKeys.canBeCandidate(election, key.get())) {
            readLeader();
        }
    }

    /**
     * Converts the first entry of the queue into the leader, whose token includes the offset of any move. The result is
     * empty if there is no entry, or if the election has moved away.
     */
    static CompletionStage<Optional<Leader>> leader(OriginReader origins, String election, Optional<Entry> first) {
        if (first.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return origins.forReader().thenApply(read -> {
            Origin origin = read.of(election);
            return first.filter(entry -> origin.movedAway().isEmpty())
                    .map(entry -> new Leader(entry.value(), origin.token(entry.creation())));
        });
    }

    private void poll() {
        if (!closed) {
            readLeader();
            loop.scheduler().schedule(pollNanos, this::poll);
        }
    }

    private void readLeader() {
        if (closed) {
            return;
        }
        if (asking) {
            askAgain = true;
            return;
        }
        asking = true;
        // Only the first read waits for a dead leader's lease to expire. Afterwards the watch observes the lease, and
        // so lets it expire.
        CompletionStage<Optional<Entry>> leader = reported.isEmpty()
                ? ElectionQueue.livingLeader(loop.store(), election)
                : ElectionQueue.first(loop.store(), election);
        loop.ask(leader, (first, failure) -> {
            if (first == null || Optional.of(first).equals(seen)) {
                answered();
                return;
            }
            leader(loop.origins(), election, first)
                    .whenComplete((found, failed) -> loop.scheduler().execute(() -> {
                        if (failed == null) {
                            seen = Optional.of(first);
                            report(found);
                        }
                        answered();
                    }));
        });
    }

    private void answered() {
        asking = false;
        if (askAgain) {
            askAgain = false;
            readLeader();
        }
    }

    private void report(Optional<Leader> leader) {
        if (!reported.equals(Optional.of(leader))) {
            reported = Optional.of(leader);
            callbacks.execute(() -> {
                if (!closed) {
                    listener.accept(leader);
                }
            });
        }
    }

    /** Stops observing. No call of the listener begins after this method has returned. */
    @Override
    public void close() {
        closed = true;
        watch.close();
        open.remove(this);
    }
}
