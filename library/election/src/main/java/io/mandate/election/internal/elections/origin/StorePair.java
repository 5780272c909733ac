package io.mandate.election.internal.elections.origin;

import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.store.LeaseStore;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The source and target stores of a move, registered process-wide by {@code ElectionMove.follow} so that a lock can be
 * acquired in whichever store currently has it. Locks find the pair by the identity of their store object, so this
 * works whichever builder, runtime or integration has created them. Thread-safe.
 */
public final class StorePair {
    private static final List<StorePair> OPEN = new CopyOnWriteArrayList<>();

    /** A store and its last read origins. These origins only decide in which store a lock tries first. */
    private static final class Side {
        final LeaseStore store;
        volatile Origins known = Origins.UNKNOWN;

        Side(LeaseStore store) {
            this.store = CheckedStore.adapterOf(store);
        }

        boolean is(LeaseStore other) {
            return store == CheckedStore.adapterOf(other);
        }
    }

    private final Side source;
    private final Side target;
    private final String move;
    private final List<String> names;
    private final Set<CompletableFuture<?>> uses =
            Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));
    private final Map<Object, Supplier<CompletableFuture<Void>>> kept = new LinkedHashMap<>();
    private boolean closed;

    private StorePair(LeaseStore source, LeaseStore target, String move, List<String> names) {
        this.source = new Side(source);
        this.target = new Side(target);
        this.move = move;
        this.names = names;
    }

    /** Opens a pair for the move that is to bring these names to the target. */
    public static StorePair open(LeaseStore source, LeaseStore target, String move, List<String> names) {
        StorePair pair = new StorePair(source, target, move, names);
        OPEN.add(pair);
        return pair;
    }

    /** Returns the most recently opened pair that includes this store, preferring pairs whose move covers the name. */
    public static Optional<StorePair> of(LeaseStore store, String name) {
        StorePair best = null;
        for (StorePair pair : OPEN) {
            if ((pair.source.is(store) || pair.target.is(store))
                    && (best == null || pair.covers(name) || !best.covers(name))) {
                best = pair;
            }
        }
        return Optional.ofNullable(best);
    }

    private boolean covers(String name) {
        return names.stream().anyMatch(moved -> TermOrigin.isWithin(name, moved));
    }

    private Side side(LeaseStore store) {
        return source.is(store) ? source : target;
    }

    public LeaseStore otherThan(LeaseStore store) {
        return source.is(store) ? target.store : source.store;
    }

    /** Reads the origins of one of the stores. */
    public CompletionStage<Origins> read(LeaseStore store) {
        return Origins.read(CheckedStore.of(store)).thenApply(found -> {
            saw(store, found);
            return found;
        });
    }

    void saw(LeaseStore store, Origins found) {
        side(store).known = found;
    }

    /** Whether {@code store} is the target, and its origins show that the move has yet to bring the name there. */
    boolean awaits(LeaseStore store, Origins there, String name) {
        return target.is(store)
                && covers(name)
                && names.stream().noneMatch(moved -> TermOrigin.isWithin(name, moved) && there.wasMade(moved, move))
                && !source.known.hasGoneTo(there, name);
    }

    /** Returns the store in which a name was last seen to live, for a lock or election built on {@code builtOn}. */
    public LeaseStore home(LeaseStore builtOn, String name) {
        Origins here = side(builtOn).known;
        Origins there = side(otherThan(builtOn)).known;
        boolean awaited = !here.equals(Origins.UNKNOWN) && awaits(builtOn, here, name);
        return awaited || here.hasGoneTo(there, name) ? otherThan(builtOn) : builtOn;
    }

    /**
     * As {@link #home}, but first reads the store where the name was last seen, and also the other store if the name
     * has left. The stage never fails.
     */
    public CompletionStage<LeaseStore> findHome(LeaseStore builtOn, String name) {
        LeaseStore last = home(builtOn, name);
        return read(last)
                .thenCompose(found -> found.of(name).movedAway().isEmpty()
                        ? CompletableFuture.completedFuture(found)
                        : read(otherThan(last)))
                .handle((found, failure) -> home(builtOn, name));
    }

    /**
     * Makes {@link #close} wait until the future completes. A lock calls this while it campaigns in the other store
     * than the one that it was built on.
     */
    @SuppressWarnings("CollectionUndefinedEquality") // The set compares identities.
    public void useUntil(CompletableFuture<?> end) {
        uses.add(end);
        end.whenComplete((result, failure) -> uses.remove(end));
    }

    /**
     * Keeps one resource for each key until the pair is closed.
     *
     * @param open opens the resource, and returns what closes it
     */
    public synchronized void keep(Object key, Supplier<Supplier<CompletableFuture<Void>>> open) {
        if (!closed) {
            kept.computeIfAbsent(key, first -> open.get());
        }
    }

    /** Closes the pair when its present uses have ended. */
    public CompletableFuture<Void> close() {
        return CompletableFuture.allOf(uses.toArray(CompletableFuture<?>[]::new))
                .thenCompose(ended -> closeNow());
    }

    /** Closes the pair without waiting for its uses. */
    public synchronized CompletableFuture<Void> closeNow() {
        closed = true;
        OPEN.remove(this);
        CompletableFuture<?>[] closing =
                kept.values().stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new);
        kept.clear();
        return CompletableFuture.allOf(closing);
    }
}
