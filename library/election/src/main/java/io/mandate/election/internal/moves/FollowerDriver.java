package io.mandate.election.internal.moves;

import io.mandate.election.internal.elections.loop.Participant;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.origin.MovePhase;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.origin.StorePair;
import io.mandate.election.internal.elections.origin.TransitRecord;
import io.mandate.election.internal.threads.SerialExecutor;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.internal.time.Seldom;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.LeaseStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation behind a public {@code MoveFollower}. It registers a move's two stores as a {@link StorePair}, so
 * that this process's locks can use either. It also polls both stores every second, notifies listeners of changes, and
 * completes a move in either direction that has stalled after closing its source. Runs on its own event loop.
 */
public final class FollowerDriver {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerDriver.class);
    private static final long POLL_NANOS = 1_000_000_000;

    /**
     * After this many polls without a change, the follower starts its own mover, because the first mover may be dead. A
     * second mover does no harm if the first is alive.
     */
    private static final int POLLS_UNTIL_HELP = 3;

    /**
     * The polls without a change after which the follower helps to drain. It is more than {@link #POLLS_UNTIL_HELP},
     * because draining scans the source, which is expensive and not urgent.
     */
    private static final int POLLS_UNTIL_DRAIN = 60;

    private record Seen(Origins source, Origins target) {}

    private final MoveSettings move;
    private final LeaseStore source;
    private final LeaseStore target;
    private final RuntimeDriver runtime;
    private final Scheduler loop;
    private final StorePair pair;
    private final Participant participant;
    private final Executor callbacks;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Seldom warnings = new Seldom();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Map<Long, Mover> movers = new LinkedHashMap<>();
    private volatile Seen seen = new Seen(Origins.UNKNOWN, Origins.UNKNOWN);
    private volatile boolean complete;
    private int failedPolls;
    private long pollsWithoutChange;
    private boolean closing;

    private FollowerDriver(MoveSettings move, LeaseStore source) {
        this.move = move;
        this.source = source;
        this.target = move.target().store();
        this.runtime = move.target().runtime();
        this.loop = runtime.openLoop("mandate-move-follower");
        this.callbacks = new SerialExecutor(move.target().workers());
        List<String> keptNames = move.formerNames().keySet().stream()
                .filter(move.formerNames()::containsValue)
                .toList();
        this.pair = StorePair.open(source, target, move.name(), keptNames);
        this.participant =
                new Participant("follower of move " + move.name(), false, () -> close(StorePair::closeNow), call -> {});
    }

    /**
     * Begins to follow a move.
     *
     * @throws IllegalArgumentException if the move does not have two stores
     */
    public static FollowerDriver start(MoveSettings move) {
        LeaseStore source = move.formerStore()
                .filter(former -> former != move.target().store())
                .orElseThrow(() -> new IllegalArgumentException("move '" + move.name()
                        + "' stays in one store, so there is nothing to follow: name the former store with from()"));
        FollowerDriver follower = new FollowerDriver(move, source);
        follower.runtime.add(follower.participant);
        follower.loop.execute(follower::poll);
        return follower;
    }

    private void poll() {
        if (source.isClosed() || target.isClosed()) {
            close(StorePair::closeNow);
            return;
        }
        // Decide from the target alone whether the move is complete, because the source may be gone by then.
        CompletionStage<Origins> ofTarget = pair.read(target);
        ofTarget.thenAccept(found -> loop.execute(() -> sawComplete(move.isCompleteIn(found))));
        pair.read(source)
                .thenCombine(ofTarget, Seen::new)
                .whenComplete((found, failure) -> loop.execute(() -> {
                    if (closing) {
                        return;
                    }
                    loop.schedule(POLL_NANOS, this::poll);
                    if (failure == null) {
                        saw(found);
                    } else if (++failedPolls >= POLLS_UNTIL_HELP && !complete && warnings.allows(loop.now())) {
                        LOG.warn(
                                "move-store-unavailable cause=\"{}\" consequence=\"locks would wait"
                                        + " for that store in a move\"",
                                LogText.escaped(Causes.describe(Causes.unwrap(failure))));
                    }
                }));
    }

    private void sawComplete(boolean now) {
        if (now != complete) {
            complete = now;
            listeners.forEach(callbacks::execute);
        }
    }

    private void saw(Seen found) {
        failedPolls = 0;
        if (!found.equals(seen)) {
            seen = found;
            pollsWithoutChange = 0;
            listeners.forEach(callbacks::execute);
        } else if (++pollsWithoutChange % POLLS_UNTIL_HELP == 0) {
            movers.values().removeIf(Mover::hasEnded);
            completeMoves(source, found.source, target, found.target);
            completeMoves(target, found.target, source, found.source);
        }
    }

    private void completeMoves(LeaseStore from, Origins inSource, LeaseStore to, Origins inTarget) {
        for (TransitRecord begun : inTarget.transits()) {
            boolean needsHelp = switch (MovePhase.of(inSource, inTarget, begun)) {
                case NOT_BEGUN, COPIED, COMPLETE -> false;
                case SOURCE_CLOSED -> true;
                case DRAINING -> pollsWithoutChange >= POLLS_UNTIL_DRAIN && inSource.isSourceOf(begun);
            };
            if (needsHelp) {
                NavigableMap<String, String> names = new TreeMap<>();
                inTarget.transits().stream()
                        .filter(transit -> transit.id() == begun.id())
                        .forEach(transit -> names.put(transit.election(), transit.formerName()));
                movers.computeIfAbsent(
                        begun.id(),
                        id -> startMover(new MoveSettings(
                                begun.move(),
                                move.target().in(to),
                                Optional.of(from),
                                names,
                                begun.spread(),
                                begun.aboveToken(),
                                move.timeout())));
            }
        }
    }

    private static Mover startMover(MoveSettings begun) {
        Mover mover = Mover.start(begun);
        mover.result().whenComplete((made, failure) -> {
            if (failure != null && !(failure instanceof CancellationException)) {
                LOG.warn(
                        "move-not-completed move={} cause=\"{}\"",
                        LogText.word(begun.name()),
                        LogText.escaped(Causes.describe(failure)));
            }
        });
        return mover;
    }

    /** Returns the store in which the name was last seen to live. Any thread may call this. */
    public LeaseStore storeOf(String name) {
        return pair.home(source, name);
    }

    /** Whether the target store last showed the move as complete. Any thread may call this. */
    public boolean isComplete() {
        return complete;
    }

    /** Registers a listener, which is called once now and again after each change. Any thread may call this. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
        callbacks.execute(listener);
    }

    /**
     * Stops following. The future completes when no lock and no mover uses a store through this follower. Any thread
     * may call this.
     */
    public CompletableFuture<Void> closeAsync() {
        return close(StorePair::close);
    }

    private CompletableFuture<Void> close(Function<StorePair, CompletableFuture<Void>> ofPair) {
        CompletableFuture<Void> unpaired = ofPair.apply(pair);
        loop.execute(() -> {
            closing = true;
            listeners.clear();
            Steps.forAll(movers.values(), Mover::stop)
                    .runAfterBoth(
                            unpaired,
                            () -> move.target().workers().execute(() -> {
                                runtime.endLoop(loop);
                                runtime.remove(participant);
                                closed.complete(null);
                            }));
        });
        return closed.copy();
    }
}
