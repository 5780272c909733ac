package io.mandate.election.internal.moves;

import io.mandate.election.TermEndedException;
import io.mandate.election.internal.elections.candidate.ElectionSettings;
import io.mandate.election.internal.elections.candidate.HeldTerm;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The elections that one {@link MoveAttempt} leads or is waiting to lead, each through an {@link ElectionHold}. They
 * act as the attempt's locks: if it loses any of these terms, the attempt fails. Thread-safe.
 */
final class ElectionHolds {
    /** How long acquired elections are kept idle while others are awaited, before they are given back. */
    private static final long IDLE_TIMEOUT_NANOS = 4_000_000_000L;

    /** An election in one of the stores. */
    record Key(LeaseStore store, String election) {
        Key {
            store = CheckedStore.adapterOf(store);
        }
    }

    private final ElectionSettings mover;
    private final Map<Key, ElectionHold> holds = new LinkedHashMap<>();
    private final Scheduler loop;

    /** Fails when one of the terms ends, and never succeeds. */
    private final CompletableFuture<HeldTerm> lost = new CompletableFuture<>();

    private boolean released;

    ElectionHolds(ElectionSettings mover, Scheduler loop) {
        this.loop = loop;
        this.mover = mover;
    }

    /**
     * Waits for a term in this election, and fails if another term of this attempt ends first. Another move may then
     * lead the lost election, and the two moves would deadlock, each waiting for the elections that the other move
     * leads.
     */
    CompletableFuture<HeldTerm> hold(LeaseStore store, String election) {
        return hold(new Key(store, election));
    }

    private CompletableFuture<HeldTerm> hold(Key key) {
        return present(key).orElseGet(() -> ask(key)).term().applyToEither(lost, term -> term);
    }

    /**
     * Waits for terms in all these elections. If some elections take long, the acquired elections are released
     * meanwhile, so that their jobs go on. An election that has taken long once is kept, because otherwise two busy
     * elections would never be held together.
     */
    CompletionStage<Void> holdAll(List<Key> elections) {
        return Steps.forAll(elections, this::hold)
                .applyToEither(
                        Steps.pause(loop, IDLE_TIMEOUT_NANOS),
                        either -> elections.stream()
                                .collect(Collectors.partitioningBy(
                                        key -> hold(key).isDone())))
                .thenCompose(byHeld -> {
                    List<Key> quick = byHeld.getOrDefault(true, List.of());
                    List<Key> slow = byHeld.getOrDefault(false, List.of());
                    return slow.isEmpty()
                            ? Steps.none()
                            : Steps.forAll(quick, key -> remove(key).close())
                                    .thenCompose(givenBack -> Steps.forAll(slow, this::hold))
                                    .thenCompose(held -> holdAll(quick));
                });
    }

    private ElectionHold ask(Key key) {
        requireValid();
        ElectionHold hold = ElectionHold.ask(mover.ofMove(key.store, key.election));
        if (!add(key, hold)) {
            hold.close();
            return present(key).orElse(hold);
        }
        hold.term()
                .thenAccept(term -> term.ended()
                        .thenAccept(why -> present(key)
                                .filter(hold::equals)
                                .ifPresent(needed -> lost.completeExceptionally(
                                        new TermEndedException(term + " is over: " + why, why)))));
        return hold;
    }

    private synchronized boolean add(Key key, ElectionHold hold) {
        return !released && holds.putIfAbsent(key, hold) == null;
    }

    private synchronized Optional<ElectionHold> present(Key key) {
        return Optional.ofNullable(holds.get(key));
    }

    private synchronized ElectionHold remove(Key key) {
        return Objects.requireNonNull(holds.remove(key), "only what is held is given back");
    }

    /** Throws if the attempt has lost or released any election that it had acquired. */
    synchronized void requireValid() {
        if (released) {
            throw new StoreException("the move has given up its elections");
        }
        List.copyOf(holds.values()).stream()
                .map(ElectionHold::term)
                .filter(CompletableFuture::isDone)
                .forEach(term -> term.join().requireValid(Duration.ZERO));
    }

    /** Names the elections that are asked for and not held yet. */
    synchronized List<String> awaited() {
        return holds.entrySet().stream()
                .filter(hold -> !hold.getValue().term().isDone())
                .map(Map.Entry::getKey)
                .map(key -> (key.election.startsWith(Origins.PREFIX) ? "the queue of movers" : key.election) + " in "
                        + key.store.guarantees().store())
                .distinct()
                .toList();
    }

    /** Releases all elections, and makes every further step fail. */
    CompletableFuture<Void> release() {
        List<ElectionHold> held;
        synchronized (this) {
            released = true;
            held = List.copyOf(holds.values());
        }
        return CompletableFuture.allOf(held.stream().map(ElectionHold::close).toArray(CompletableFuture<?>[]::new));
    }
}
