package io.mandate.election.internal.moves;

import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.elections.origin.MovePhase;
import io.mandate.election.internal.elections.origin.MoveRecord;
import io.mandate.election.internal.elections.origin.OriginReader;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.origin.TransitRecord;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One attempt to move elections and locks from a source store to a target store. It can fail after any step and be
 * repeated safely.
 *
 * <ol>
 *   <li>Lock out other moves, and become the leader of the elections, so that no job runs. This is the only step that
 *       waits for the application.
 *   <li>Copy the jobs to the target. Up to here, a failure changes nothing for the running instances.
 *   <li>Close the source, by recording the departure there. From here on, every process that knows both stores
 *       completes the move.
 *   <li>Wait until the {@link Origins} that locks cached before the departure have expired.
 *   <li>Open the target, by recording the arrival there.
 * </ol>
 *
 * <p>The move does not hold the application's locks, so their callers do not wait for it. If {@link SourceHolders}
 * queues for a lock, it releases the lock as soon as it is acquired. {@link Clearance} keeps a lock from being held in
 * both stores at once, until a {@link Drain} has seen the last holder in the source finish.
 */
final class MoveAttempt {
    /**
     * The space in a {@link TransitRecord} for the names of handed-over elections: half of a stored value. The other
     * half is for the locks that are still held.
     */
    private static final int HANDED_OVER_BYTES_MAX = LeaseStore.VALUE_BYTES_MAX / 2;

    /** The bytes that one line of a {@link TransitRecord} needs besides the name. */
    private static final int LINE_BYTES = 16;

    /** A name in both stores; the sides are equal for a move in place. */
    private record Sides(Side source, Side target) {}

    private record Held(Sides sides, Side.State from, Side.State to) {}

    private final MoveSettings move;
    private final Scheduler loop;
    private final long random;
    private final Consumer<MovePhase> reached;
    private final ElectionHolds holds;
    private final SourceHolders holders;

    /**
     * @param holders shared by all attempts of a mover, so that the source is searched only once
     * @param reached is called with the phase that the stores show, and with a new phase just before the write that may
     *     begin that phase
     */
    MoveAttempt(MoveSettings move, Scheduler loop, long random, SourceHolders holders, Consumer<MovePhase> reached) {
        this.move = move;
        this.loop = loop;
        this.random = random;
        this.reached = reached;
        this.holds = new ElectionHolds(move.target(), loop);
        this.holders = holders;
    }

    /**
     * Returns the names that this attempt has moved; none if all had arrived before. Call {@link #release} afterwards.
     */
    CompletionStage<List<NameMove>> run() {
        // The first check only reads, so an application whose move is long done writes nothing at each start.
        return unlessDone(
                due -> Steps.forEach(due.keySet(), name -> inTarget(name).excludeOtherMovers())
                        .thenCompose(alone -> unlessDone(this::move)));
    }

    private CompletionStage<List<NameMove>> unlessDone(
            Function<NavigableMap<String, String>, CompletionStage<List<NameMove>>> step) {
        return Origins.read(move.targetStore())
                .thenApply(move::dueIn)
                .thenCompose(due -> due.isEmpty() ? CompletableFuture.completedFuture(List.of()) : step.apply(due));
    }

    private Side inTarget(String name) {
        return new Side(move.targetStore(), name, holds);
    }

    private CompletionStage<List<NameMove>> move(NavigableMap<String, String> due) {
        return RequestLimits.oneByOne(
                        List.copyOf(due.entrySet()), name -> sides(inTarget(name.getKey()), name.getValue()))
                .thenCompose(all -> phase().thenCompose(
                                phase -> phase == MovePhase.SOURCE_CLOSED ? Steps.none() : awaitLongHolders(all))
                        .thenCompose(finished -> holdElections(all))
                        .thenCompose(idle -> RequestLimits.oneByOne(all, MoveAttempt::hold)))
                .thenApply(this::plan)
                .thenCompose(names -> write(names).thenApply(written -> names));
    }

    private CompletionStage<MovePhase> phase() {
        return Origins.read(move.sourceStore())
                .thenCombine(Origins.read(move.targetStore()), move::phaseOfDue)
                .thenApply(phase -> {
                    reached.accept(phase);
                    return phase;
                });
    }

    /**
     * Locks out other movers in the target, and then in the source unless the source is the target under another
     * address. An attempt that finds another mover in the source gives up, because a move in the opposite direction may
     * be waiting for this move.
     */
    private CompletionStage<Sides> sides(Side target, String formerName) {
        Side source = new Side(move.sourceStore(), formerName, holds);
        return target.excludeOtherMovers()
                .thenCompose(held -> ElectionQueue.first(target.store(), target.movers()))
                .thenCompose(own -> ElectionQueue.livingLeader(source.store(), source.movers())
                        .thenCompose(other -> {
                            if (other.isEmpty()) {
                                return source.excludeOtherMovers().thenApply(held -> new Sides(source, target));
                            } else if (other.equals(own)) {
                                return CompletableFuture.completedFuture(new Sides(target, target));
                            }
                            throw new StoreException(other.get().value() + " is making another move of " + formerName);
                        }))
                .thenCompose(sides -> requireDrained(sides).thenApply(drained -> sides));
    }

    /**
     * Refuses to move a name whose previous move is still draining, because the holders in that earlier store would be
     * forgotten. Moving back to that store is allowed.
     */
    private static CompletionStage<Void> requireDrained(Sides sides) {
        return Origins.read(sides.source.store())
                .thenAcceptBoth(
                        Origins.read(sides.target.store()),
                        (from, to) -> from.draining(sides.source.name())
                                .filter(earlier -> !sides.source.equals(sides.target) && !to.isSourceOf(earlier))
                                .ifPresent(earlier -> {
                                    throw new StoreException("the earlier move '" + earlier.move() + "' of "
                                            + earlier.election()
                                            + " is not complete: run that move again first, or, if its former store"
                                            + " is lost, run a move that names no former store");
                                }));
    }

    /**
     * Waits until the present holders of locks in the source have finished, unless this process follows the move. A
     * process that does not follow the move has to wait for the source to drain anyway. Waiting before the source is
     * closed is better, because the jobs still run, and a timeout is still harmless. Elections are skipped because the
     * attempt leads them later, and workloads because a workload drains as a whole.
     */
    private CompletionStage<Void> awaitLongHolders(List<Sides> all) {
        List<Side> sources = all.stream()
                .filter(sides -> !sides.source.equals(sides.target))
                .map(Sides::source)
                .toList();
        if (move.isFollowed() || sources.isEmpty()) {
            return Steps.none();
        }
        List<String> names = sources.stream().map(Side::name).toList();
        CompletionStage<?> search = holders.hasSearched() ? Steps.none() : holders.find(names);
        return search.thenCompose(found -> new Workloads(move.sourceStore()).owning(holders.remaining(), names))
                .thenAccept(workloads ->
                        workloads.forEach(workload -> holders.ignore(name -> TermOrigin.isWithin(name, workload))))
                .thenCompose(ignored -> Steps.forEach(
                        sources, side -> side.elections().thenAccept(elections -> holders.ignore(elections::contains))))
                .thenCompose(ignored -> holders.awaitEnd());
    }

    private CompletionStage<Void> holdElections(List<Sides> all) {
        List<Side> sides = all.stream()
                .flatMap(both -> Stream.of(both.target, both.source))
                .toList();
        return RequestLimits.oneByOne(
                        sides,
                        side -> side.elections()
                                .thenApply(
                                        names -> names.stream().map(name -> new ElectionHolds.Key(side.store(), name))))
                .thenCompose(keys -> holds.holdAll(
                        keys.stream().flatMap(ofSide -> ofSide).distinct().toList()));
    }

    private static CompletionStage<Held> hold(Sides sides) {
        return sides.target
                .hold()
                .thenCompose(to -> sides.source.equals(sides.target)
                        ? CompletableFuture.completedFuture(new Held(sides, to, to))
                        : sides.source.hold().thenApply(from -> new Held(sides, from, to)));
    }

    /**
     * Plans the writes. If an earlier attempt has closed a source, its {@link TransitRecord#id} is reused, because
     * locks rely on that id.
     */
    private List<NameMove> plan(List<Held> all) {
        long id = all.stream()
                .flatMap(held -> held
                        .to
                        .origins()
                        .transitOf(held.sides.target.name())
                        .filter(earlier -> earlier.move().equals(move.name())
                                && held.from.origins().isSourceOf(earlier))
                        .stream())
                .map(TransitRecord::id)
                .findFirst()
                .orElse(random >>> 1);
        return all.stream().map(held -> plan(held, id)).toList();
    }

    private NameMove plan(Held held, long id) {
        Side source = held.sides.source;
        Side target = held.sides.target;
        TransitRecord transit = new TransitRecord(
                target.name(),
                source.name(),
                move.name(),
                id,
                move.spread(),
                move.aboveToken(),
                held.to
                        .origins()
                        .draining(target.name())
                        .flatMap(earlier -> held.to.origins().moveOf(target.name()))
                        .map(MoveRecord::name)
                        .orElse(""),
                source.equals(target) ? TransitRecord.Held.NONE : TransitRecord.Held.ALL,
                source.equals(target) ? List.of() : listable(held.from.led()));
        MoveRecord arrival = Counters.arrival(
                transit,
                held.to.origins(),
                held.from.origins(),
                Math.max(held.to.largestToken(), held.from.largestToken()),
                held.to.creation(),
                loop.now().wallTime(),
                random);
        return new NameMove(source, held.from, target, held.to, transit, arrival);
    }

    /**
     * Returns as many of the handed-over elections as fit into a {@link TransitRecord}. The elections that are left out
     * cannot begin a term in the target until the drain has found them free.
     */
    private static List<String> listable(List<String> elections) {
        int longest = elections.stream()
                .mapToInt(name -> name.getBytes(StandardCharsets.UTF_8).length)
                .max()
                .orElse(0);
        return elections.stream()
                .limit(HANDED_OVER_BYTES_MAX / (longest + LINE_BYTES))
                .toList();
    }

    private CompletionStage<Void> write(List<NameMove> names) {
        return Steps.forAll(names, NameMove::prepare)
                .thenRun(() -> reached.accept(MovePhase.SOURCE_CLOSED))
                .thenCompose(prepared -> Steps.forAll(names, NameMove::closeSource))
                .thenCompose(closed ->
                        Steps.forAll(names, NameMove::clearSource).runAfterBoth(outwaitRecentOrigins(), () -> {}))
                // Copy the jobs again, to include what an operator has changed meanwhile, such as a pause.
                .thenCompose(waited ->
                        Steps.forAll(names, name -> name.requireNoNewJob().thenCompose(none -> name.copy())))
                .thenCompose(copied -> Steps.forAll(names, NameMove::openTarget));
    }

    /**
     * Waits until the origins that locks have cached have expired. No lock uses cached origins of a store without a
     * counter, so a move in a fresh environment does not wait.
     */
    private CompletionStage<Void> outwaitRecentOrigins() {
        long nanos = (long)
                (OriginReader.RECENT_NANOS * (1.05 + 2 * move.target().session().driftBound()));
        return Origins.read(move.sourceStore())
                .thenCombine(Origins.read(move.targetStore()), (from, to) -> from.counter() != 0 || to.counter() != 0)
                .thenCompose(used -> used ? Steps.pause(loop, nanos) : Steps.none());
    }

    /** Names the elections whose leaders have not handed over yet. */
    List<String> awaited() {
        return holds.awaited();
    }

    /** Releases all elections, and makes every further step fail. */
    CompletableFuture<Void> release() {
        return holds.release();
    }
}
