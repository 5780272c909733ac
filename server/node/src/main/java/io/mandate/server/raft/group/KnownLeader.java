package io.mandate.server.raft.group;

import io.mandate.server.raft.ReplicationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * The leader of a group, as far as this node knows. Written on the node's loop, read by any thread.
 *
 * <p>This is knowledge, not proof: a deposed leader learns it late. {@link ReadBarriers} prove leadership.
 */
final class KnownLeader {
    private record Waiter(LongPredicate wanted, CompletableFuture<Void> done) {}

    private final long self;
    private final List<Waiter> waiters = new CopyOnWriteArrayList<>();
    private volatile long term;
    private volatile long leader;
    private final AtomicLong changes = new AtomicLong();

    KnownLeader(long self) {
        this.self = self;
    }

    /** The leader's id, this node's or another; 0 if none is known. */
    long leader() {
        return leader;
    }

    /** The leader's id if it is another node; 0 otherwise. */
    long leaderElsewhere() {
        long known = leader;
        return known == self ? 0 : known;
    }

    boolean isSelf() {
        return leader == self;
    }

    /** The latest Raft term seen; never decreases. */
    long term() {
        return term;
    }

    long changes() {
        return changes.get();
    }

    /** Completes when a leader that is wanted is known; at once if it is already. */
    CompletableFuture<Void> await(LongPredicate wanted) {
        Waiter waiter = new Waiter(wanted, new CompletableFuture<>());
        waiters.add(waiter);
        waiter.done.whenComplete((done, failure) -> waiters.remove(waiter));
        notify(waiter, leader);
        return waiter.done;
    }

    private static void notify(Waiter waiter, long known) {
        if (known != 0 && waiter.wanted.test(known)) {
            waiter.done.complete(null);
        }
    }

    /** Fails those who {@link #await} a leader. */
    void stop() {
        waiters.forEach(waiter -> waiter.done.completeExceptionally(ReplicationException.stopping()));
    }

    /** Returns whether there is another leader, or none any more. */
    boolean update(long newTerm, long newLeader) {
        boolean changed = newLeader != leader || (newLeader != 0 && newTerm != term);
        term = newTerm;
        if (changed) {
            leader = newLeader;
            if (newLeader != 0) {
                changes.incrementAndGet();
                waiters.forEach(waiter -> notify(waiter, newLeader));
            }
        }
        return changed;
    }
}
