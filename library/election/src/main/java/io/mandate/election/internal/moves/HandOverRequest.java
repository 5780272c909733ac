package io.mandate.election.internal.moves;

import io.mandate.election.internal.elections.candidacy.Rank;
import io.mandate.election.internal.elections.candidate.ElectionSettings;
import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks the holder of a lock or an election in the source of a move to finish, by queueing behind it with the highest
 * priority. Waiting in the queue also observes the holder's lease, without which an emulated lease would never expire.
 *
 * <p>A holder watches only its own key, so it sees the request at its next poll. That suits a lock, whose work ends by
 * itself. The leader of an election may lead for ever, so the request wakes the leader by writing the leader's key
 * again, unchanged. This has no effect in a store without notifications, where a leader does not poll its own key.
 * Thread-safe.
 */
final class HandOverRequest {
    private final LeaseStore store;
    private final String queue;
    private final ElectionHold hold;
    private volatile boolean mayNeedWakeUp = true;

    HandOverRequest(ElectionSettings mover) {
        this.store = mover.store();
        this.queue = mover.options().name();
        this.hold = ElectionHold.ask(mover);
        hold.term().thenRun(hold::close);
    }

    /**
     * Wakes the holder once if the name is an election, which unlike a lock has a history of terms. Call this at each
     * poll, because the wake-up must wait until the request's key is in the queue. The stage never fails, because only
     * speed depends on the wake-up.
     */
    CompletionStage<?> wakeLeader() {
        if (!mayNeedWakeUp) {
            return Steps.none();
        }
        return store.read(TermHistory.key(queue))
                .thenCompose(history -> history.isPresent()
                        ? ElectionQueue.all(store, queue).thenCompose(this::wakeFirstOf)
                        : CompletableFuture.completedFuture(true))
                .exceptionally(failure -> false)
                .thenAccept(done -> mayNeedWakeUp = !done);
    }

    /**
     * Rewrites the leader's key unchanged, if a hand-over request waits behind it. This is safe: the key keeps its
     * creation version, which is the token, and the compare-and-set cannot bring back a deleted key.
     */
    private CompletionStage<Boolean> wakeFirstOf(List<Entry> candidates) {
        if (candidates.stream().skip(1).noneMatch(next -> Rank.of(next.key()).requestsHandOver())) {
            return CompletableFuture.completedFuture(false);
        }
        Entry leader = candidates.get(0);
        return store.compareAndSet(leader.key(), leader.version(), leader.value(), leader.leaseId())
                .thenApply(answered -> true);
    }

    CompletableFuture<Void> withdraw() {
        return hold.close();
    }
}
