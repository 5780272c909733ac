package io.mandate.election.internal.move;

import io.mandate.election.TermEndedException;
import io.mandate.election.internal.candidate.ElectionSettings;
import io.mandate.election.internal.candidate.HeldTerm;
import io.mandate.election.internal.origin.Origins;
import io.mandate.election.internal.store.CheckedStore;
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
 * All elections that one try of a move holds or waits for. The try is over when one of their terms ends. Thread-safe.
 */
final class Turns {
    /** How long an election that has handed over stays without a leader while another has not. */
    private static final long PATIENCE_NANOS = 4_000_000_000L;

    /** An election in one of the stores. */
    record Key(LeaseStore store, String election) {
        Key {
            store = CheckedStore.adapterOf(store);
        }
    }

    private final ElectionSettings mover;
    private final Map<Key, Turn> turns = new LinkedHashMap<>();
    private final Scheduler loop;

    /** Fails when one of the terms ends, and never succeeds. */
    private final CompletableFuture<HeldTerm> lost = new CompletableFuture<>();

    private boolean released;

    Turns(ElectionSettings mover, Scheduler loop) {
        this.loop = loop;
        this.mover = mover;
    }

    /**
     * Waits for a term, unless another term of this try ends first. Another move may then hold that election, and each
     * of the two would keep some elections and wait for those of the other.
     */
    CompletableFuture<HeldTerm> hold(LeaseStore store, String election) {
        return hold(new Key(store, election));
    }

    private CompletableFuture<HeldTerm> hold(Key key) {
        return present(key).orElseGet(() -> ask(key)).term().applyToEither(lost, term -> term);
    }

    /**
     * Waits for terms of all these elections. If some take long, the others are given back meanwhile, so that their
     * jobs go on. An election that has taken long once is kept, or two busy ones would never be held together.
     */
    CompletionStage<Void> holdAll(List<Key> elections) {
        return Steps.forAll(elections, this::hold)
                .applyToEither(
                        Steps.pause(loop, PATIENCE_NANOS),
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

    private Turn ask(Key key) {
        requireValid();
        Turn turn = Turn.ask(mover.ofMove(key.store, key.election));
        if (!add(key, turn)) {
            turn.close();
            return present(key).orElse(turn);
        }
        turn.term()
                .thenAccept(term -> term.ended()
                        .thenAccept(why -> present(key)
                                .filter(turn::equals)
                                .ifPresent(needed -> lost.completeExceptionally(
                                        new TermEndedException(term + " is over: " + why, why)))));
        return turn;
    }

    private synchronized boolean add(Key key, Turn turn) {
        return !released && turns.putIfAbsent(key, turn) == null;
    }

    private synchronized Optional<Turn> present(Key key) {
        return Optional.ofNullable(turns.get(key));
    }

    private synchronized Turn remove(Key key) {
        return Objects.requireNonNull(turns.remove(key), "only what is held is given back");
    }

    /** Returns if the try still holds all that it has got. */
    synchronized void requireValid() {
        if (released) {
            throw new StoreException("the move has given up its elections");
        }
        List.copyOf(turns.values()).stream()
                .map(Turn::term)
                .filter(CompletableFuture::isDone)
                .forEach(term -> term.join().requireValid(Duration.ZERO));
    }

    /** Names the elections that are asked for and not held yet. */
    synchronized List<String> awaited() {
        return turns.entrySet().stream()
                .filter(turn -> !turn.getValue().term().isDone())
                .map(Map.Entry::getKey)
                .map(key -> (key.election.startsWith(Origins.PREFIX) ? "the queue of movers" : key.election) + " in "
                        + key.store.guarantees().store())
                .distinct()
                .toList();
    }

    /** Releases all elections, and makes every further step fail. */
    CompletableFuture<Void> release() {
        List<Turn> held;
        synchronized (this) {
            released = true;
            held = List.copyOf(turns.values());
        }
        return CompletableFuture.allOf(held.stream().map(Turn::close).toArray(CompletableFuture<?>[]::new));
    }
}
