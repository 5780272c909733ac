package io.mandate.server.raft.leader;

import static io.mandate.server.raft.ReplicaStatus.NO_LEADER;

import io.mandate.server.raft.ReplicationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * The leader of a group, as far as this node knows. Written on the node's loop, read by any thread.
 *
 * <p>This is knowledge, not proof: a deposed leader learns it late. Only a read barrier proves leadership.
 */
public final class KnownLeader {
    private record Waiter(LongPredicate wanted, CompletableFuture<Void> done) {}

    private final long self;
    private final List<Waiter> waiters = new CopyOnWriteArrayList<>();
    private volatile long term;
    private volatile long leader = NO_LEADER;
    private final AtomicLong changes = new AtomicLong();

    public KnownLeader(long self) {
        this.self = self;
    }

    /** The leader's id, this node's or another; {@code NO_LEADER} if none is known. */
    public long leader() {
        return leader;
    }

    /** The leader's id if it is another node; {@code NO_LEADER} otherwise. */
    public long leaderElsewhere() {
        long known = leader;
        return known == self ? NO_LEADER : known;
    }

    public boolean isSelf() {
        return leader == self;
    }

    /** The latest Raft term seen; never decreases. */
    public long term() {
        return term;
    }

    public long changes() {
        return changes.get();
    }

    /** Completes when a leader whose id satisfies {@code wanted} is known, which may be at once. */
    public CompletableFuture<Void> await(LongPredicate wanted) {
        Waiter waiter = new Waiter(wanted, new CompletableFuture<>());
        waiters.add(waiter);
        waiter.done.whenComplete((done, failure) -> waiters.remove(waiter));
        notify(waiter, leader);
        return waiter.done;
    }

    private static void notify(Waiter waiter, long known) {
        if (known != NO_LEADER && waiter.wanted.test(known)) {
            waiter.done.complete(null);
        }
    }

    /** Fails those who {@link #await} a leader. */
    public void stop() {
        waiters.forEach(waiter -> waiter.done.completeExceptionally(ReplicationException.stopping()));
    }

    /**
     * Stores the term and the leader. Returns whether the leader has changed, has become unknown, or was elected again
     * in a new term.
     */
    public boolean update(long newTerm, long newLeader) {
        boolean changed = newLeader != leader || (newLeader != NO_LEADER && newTerm != term);
        term = newTerm;
        if (changed) {
            leader = newLeader;
            if (newLeader != NO_LEADER) {
                changes.incrementAndGet();
                waiters.forEach(waiter -> notify(waiter, newLeader));
            }
        }
        return changed;
    }
}
