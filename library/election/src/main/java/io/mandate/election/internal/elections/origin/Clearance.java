package io.mandate.election.internal.elections.origin;

import io.mandate.election.internal.elections.candidacy.Rank;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.elections.queue.TimedKeys;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a term may begin when its election, partition or lock may have been moved between stores. The rule
 * is: <b>a term begins only in the store where its name lives, and only when nobody still holds that name in the store
 * that it came from.</b>
 *
 * <p>A move writes two {@link MoveRecord}s: first a departure in the source store, and then an arrival in the target
 * store. The name lives in the source until the arrival. A process that knows only the source stops at the departure. A
 * process that knows only the target starts when the {@link TransitRecord} says that the name is free, or that the
 * mover has led the election itself. A process that knows both (a {@link StorePair}) checks the other store directly,
 * so its locks never wait for the move.
 *
 * <p>The caller must be first in its queue before it asks. Every term in the source therefore has its key there before
 * the arrival, and a later read finds that key. Thread-safe.
 */
public final class Clearance {
    /** The kind of object that asks for a term. Only locks can switch to the other store of a move. */
    public enum Kind {
        ELECTION,
        LOCK,
        TIMED_LOCK
    }

    /** The answer to a candidate that is first in its queue. */
    public sealed interface Verdict {}

    /** The term may begin, and {@code origin} computes its fencing token. */
    public record Begin(Origin origin) implements Verdict {}

    /** The name lives in this store, but may still be held in the store that it came from. */
    public record Wait(String why) implements Verdict {}

    /**
     * The name does not live in this store.
     *
     * @param pair present if the name lives in the other store of this pair
     */
    public record Elsewhere(String why, Optional<StorePair> pair) implements Verdict {}

    private record FirstInSource(long transit, Entry entry) {}

    /**
     * How often one acquisition of a lock may switch stores. More switches would be needed only if the two stores
     * contradicted each other.
     */
    public static final int REDIRECTS_MAX = 8;

    private final LeaseStore store;
    private final String name;
    private final Kind kind;

    /**
     * The key that was first in the source's queue at the first check after the arrival; null before that check. No
     * other key can have a term in the source.
     */
    private final AtomicReference<@Nullable FirstInSource> lastHolder = new AtomicReference<>();

    public Clearance(LeaseStore store, String name, Kind kind) {
        this.store = store;
        this.name = name;
        this.kind = kind;
    }

    /**
     * Decides from {@code here}, the records of moves in this store. The stage may fail if the other store of a pair
     * does not answer.
     */
    public CompletionStage<Verdict> decide(Origins here, Instant now) {
        Optional<StorePair> pair = StorePair.of(store, name);
        Optional<StorePair> ofLock = pair.filter(found -> kind != Kind.ELECTION);
        pair.ifPresent(found -> found.saw(store, here));
        if (ofLock.filter(found -> found.awaits(store, here, name)).isPresent()) {
            return now(new Elsewhere("its move to this store has not been made yet", ofLock));
        }
        Origin origin = here.of(name);
        if (origin.movedAway().isPresent()) {
            String why = origin.movedAway().get();
            return ofLock.map(found -> found.read(found.otherThan(store))
                            .thenApply(there -> here.hasGoneTo(there, name)
                                    ? new Elsewhere(why, ofLock)
                                    : beforeArrival(here, there, why)))
                    .orElseGet(() -> now(new Elsewhere(why, Optional.empty())));
        }
        return here.draining(name)
                .filter(transit -> !isFreeAtOnce(here, transit))
                .map(transit -> isFreeInSource(transit, pair, now)
                        .thenApply(free -> free ? new Begin(origin) : waitFor(transit)))
                .orElseGet(() -> now(new Begin(origin)));
    }

    /**
     * Whether an election may begin at once, because its leader in the source has handed over to the mover. Its jobs
     * must not wait until the mover has searched the source for held locks, because the mover may stop before that
     * search is complete.
     */
    private boolean isFreeAtOnce(Origins here, TransitRecord transit) {
        return kind == Kind.ELECTION
                && transit.wasHandedOver(name)
                && MovePhase.of(Origins.UNKNOWN, here, transit).hasArrived();
    }

    /**
     * Decides for a lock whose departure is recorded here, but whose arrival is not yet recorded in the other store. If
     * the other store really is the target of that move, the lock stays here and keeps its old token sequence.
     */
    private Verdict beforeArrival(Origins here, Origins there, String why) {
        return here.lastMove(name)
                .flatMap(departure ->
                        there.transitOf(departure.election()).filter(transit -> departure.hasLeftFor(transit.id())))
                .map(transit -> here.before(transit.id()).of(name))
                .<Verdict>map(before -> before.movedAway().isEmpty() ? new Begin(before) : new Wait(why))
                .orElseGet(() -> new Elsewhere(why, Optional.empty()));
    }

    private CompletionStage<Boolean> isFreeInSource(TransitRecord transit, Optional<StorePair> pair, Instant now) {
        Optional<Instant> until = transit.heldUntil(name);
        boolean byRecord = until.filter(now::isBefore).isEmpty();
        if (until.isEmpty() || pair.isEmpty()) {
            return now(byRecord);
        }
        LeaseStore source = CheckedStore.of(pair.get().otherThan(store));
        return pair.get()
                .read(source)
                .thenCompose(there -> there.isSourceOf(transit) ? isFreeIn(source, transit, now) : now(byRecord))
                .exceptionallyCompose(failure ->
                        byRecord || kind != Kind.TIMED_LOCK ? now(byRecord) : CompletableFuture.failedStage(failure));
    }

    private CompletionStage<Boolean> isFreeIn(LeaseStore source, TransitRecord transit, Instant now) {
        if (kind == Kind.TIMED_LOCK) {
            return source.read(TimedKeys.key(transit.inSource(name)))
                    .thenApply(found ->
                            found.filter(entry -> TimedKeys.isHeld(entry, now)).isEmpty());
        }
        return ElectionQueue.livingLeader(source, transit.inSource(name))
                .thenApply(first -> first.filter(this::canHold)
                        .map(entry -> new FirstInSource(transit.id(), entry))
                        .filter(this::isLastHolder)
                        .isEmpty());
    }

    /**
     * Whether the first key in the source's queue can belong to a holder. In a lock's queue, only a mover requests a
     * hand-over. Such a key is ignored, because a mover that has died there must not block the lock.
     */
    private boolean canHold(Entry first) {
        return kind == Kind.ELECTION || !Rank.of(first.key()).requestsHandOver();
    }

    private boolean isLastHolder(FirstInSource first) {
        FirstInSource known =
                lastHolder.updateAndGet(seen -> seen == null || seen.transit != first.transit ? first : seen);
        return known == null || known.entry.creation() == first.entry.creation();
    }

    private Verdict waitFor(TransitRecord transit) {
        return new Wait("move '" + transit.move() + "' has not seen the holder of " + transit.inSource(name)
                + " in the former store finish: if it has finished, make the move again, or if that store is lost,"
                + " make a move of another name without it");
    }

    private static <A> CompletionStage<A> now(A answer) {
        return CompletableFuture.completedFuture(answer);
    }
}
