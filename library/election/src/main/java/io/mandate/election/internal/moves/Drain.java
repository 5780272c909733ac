package io.mandate.election.internal.moves;

import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.elections.origin.MovePhase;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.origin.TransitRecord;
import io.mandate.election.internal.elections.queue.TimedKeys;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * The last phase of a move between stores. Locks that were held in the source must not be granted in the target until
 * they are released. This class polls their holders, and removes each finished holder from the target's
 * {@link TransitRecord}s. No new term begins in the source, so these lists only shrink, and several processes may drain
 * at once. Thread-safe, with one round at a time.
 */
final class Drain {
    /**
     * The most holders that a record lists, because every term in the target reads the list. With more holders, all
     * names count as held.
     */
    private static final int LISTED_MAX = 32;

    private final MoveSettings move;
    private final LeaseStore source;
    private final LeaseStore target;
    private final Scheduler clocks;
    private final SourceHolders holders;
    private final Map<String, Instant> timedLocks = new ConcurrentSkipListMap<>();
    private volatile boolean searched;
    private volatile boolean allKnown;

    Drain(MoveSettings move, Scheduler clocks) {
        this.move = move;
        this.source = move.sourceStore();
        this.target = move.targetStore();
        this.clocks = clocks;
        this.holders = new SourceHolders(move, clocks);
    }

    /** Polls the remaining holders once, and returns whether nothing is left to do. */
    CompletionStage<Boolean> round() {
        return draining()
                .thenCompose(transits -> transits.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : search(transits)
                                .thenCompose(found -> holders.pollOnce())
                                .thenCompose(polled -> Steps.forEach(transits, this::update))
                                .thenApply(updated -> allKnown && remaining().isEmpty()));
    }

    /** Returns the unfinished {@link TransitRecord}s of this move that really come from the configured source store. */
    private CompletionStage<List<TransitRecord>> draining() {
        return Origins.read(target).thenCompose(here -> {
            List<TransitRecord> transits = move.unfinishedIn(here).stream()
                    .filter(transit -> MovePhase.of(Origins.UNKNOWN, here, transit) == MovePhase.DRAINING)
                    .toList();
            return transits.isEmpty()
                    ? CompletableFuture.completedFuture(transits)
                    : Origins.read(source)
                            .thenApply(there ->
                                    transits.stream().filter(there::isSourceOf).toList());
        });
    }

    private CompletionStage<Void> search(List<TransitRecord> transits) {
        if (allKnown || (searched && !holders.remaining().isEmpty())) {
            return Steps.none();
        }
        transits.forEach(transit -> transit.held().until().forEach((name, until) -> {
            if (until.equals(Instant.MAX)) {
                holders.add(name);
            } else {
                timedLocks.put(name, until);
            }
        }));
        List<String> unlisted = transits.stream()
                .filter(transit -> transit.held().all())
                .map(TransitRecord::formerName)
                .toList();
        if (unlisted.isEmpty()) {
            allKnown = true;
            return Steps.none();
        }
        return holders.find(unlisted)
                .thenCompose(found -> stopWorkloadsBelow(unlisted).thenApply(stopped -> found))
                .thenAccept(found -> {
                    found.timedLocks().forEach(lock -> timedLocks.put(lock, Instant.MAX));
                    searched = true;
                    allKnown = found.complete();
                });
    }

    /**
     * Stops the workloads whose names are below the moved names. Only the search of the source finds these workloads.
     * Workloads that have moved back during the search keep running.
     */
    private CompletionStage<Void> stopWorkloadsBelow(List<String> names) {
        Workloads workloads = new Workloads(source);
        return workloads
                .owning(holders.remaining(), names)
                .thenCompose(found -> found.isEmpty()
                        ? Steps.none()
                        : Origins.read(source)
                                .thenApply(now -> found.stream()
                                        .filter(workload ->
                                                now.of(workload).movedAway().isPresent())
                                        .toList())
                                .thenCompose(workloads::dismissMembers));
    }

    private CompletionStage<Void> update(TransitRecord transit) {
        List<String> timed = timedLocks.keySet().stream()
                .filter(lock -> TermOrigin.isWithin(lock, transit.formerName()))
                .toList();
        String key = TransitRecord.key(transit.election());
        return Steps.forEach(timed, lock -> checkTimedLock(lock, transit))
                .thenCompose(polled -> target.read(key))
                .thenCompose(read -> read.flatMap(entry -> TransitRecord.parse(entry.value()))
                        .filter(present -> present.id() == transit.id())
                        .map(present -> present.with(present.held().narrowedTo(heldOf(transit))))
                        .map(narrowed -> Steps.replace(target, key, read, narrowed.text()))
                        .orElseGet(Steps::none));
    }

    private TransitRecord.Held heldOf(TransitRecord transit) {
        Map<String, Instant> until = remaining();
        until.keySet().removeIf(name -> !TermOrigin.isWithin(name, transit.formerName()));
        return allKnown && until.size() <= LISTED_MAX ? new TransitRecord.Held(false, until) : TransitRecord.Held.ALL;
    }

    private NavigableMap<String, Instant> remaining() {
        NavigableMap<String, Instant> until = new TreeMap<>(timedLocks);
        holders.remaining().forEach(queue -> until.put(queue, Instant.MAX));
        return until;
    }

    /**
     * Checks one timed lock in the source. A lock whose holder has finished, and that only waits out its minimum time,
     * is copied to the target. A lock whose holder still works is not copied, because it may yet be extended or
     * released.
     */
    private CompletionStage<Void> checkTimedLock(String lock, TransitRecord transit) {
        return source.read(TimedKeys.key(lock)).thenCompose(found -> {
            Entry held = found.filter(this::isHeld).orElse(null);
            if (held == null) {
                timedLocks.remove(lock);
                return Steps.none();
            }
            timedLocks.put(lock, TimedKeys.endOf(held).orElseThrow());
            return held.value().endsWith(TimedKeys.RELEASED)
                    ? copy(lock, TimedKeys.key(transit.inTarget(lock)), held.value())
                    : Steps.none();
        });
    }

    /**
     * Copies a timed lock to the target as a newly created key. If the target has an expired key, it is deleted, and a
     * later round makes the copy. Overwriting it would be unsafe, because the caller that created that key may still
     * delete it, whatever value the key has by then.
     */
    private CompletionStage<Void> copy(String lock, String key, String value) {
        return target.read(key).thenCompose(present -> {
            if (present.isEmpty() || present.get().value().equals(value)) {
                return Steps.replace(target, key, present, value).thenRun(() -> timedLocks.remove(lock));
            }
            return isHeld(present.get())
                    ? Steps.none()
                    : target.delete(key, present.get().creation()).thenRun(() -> {});
        });
    }

    private boolean isHeld(Entry timedLock) {
        return TimedKeys.isHeld(timedLock, clocks.now().wallTime());
    }

    /** True once all holders in the source are known; false until then, and also if there was nothing to drain. */
    boolean hasSearched() {
        return allKnown;
    }

    /** Names what may still be held in the source, for a message. */
    String describe() {
        return allKnown ? remaining().keySet().stream().limit(LISTED_MAX).collect(Collectors.joining(",")) : "unknown";
    }

    /** Says what the drain waits for, as {@link SourceHolders#awaited} does. */
    List<String> awaited() {
        return holders.awaited();
    }

    boolean isSearching() {
        return holders.isSearching();
    }

    CompletableFuture<Void> close() {
        return holders.close();
    }
}
