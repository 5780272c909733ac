package io.mandate.verify.simulation.change;

import io.mandate.testkit.StoreFaults;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.change.Deployment.Move;
import io.mandate.verify.simulation.change.Instance.Build;
import io.mandate.verify.simulation.change.RestorableStore.Backup;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Preemptions;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an application through up to three changes. Its instances are replaced, one after the other, by those of a
 * deployment with another store, another name or other elections for its jobs: with a move, or by mistake without one.
 * Or its store is abandoned, emptied or restored, or loses its last writes. In two seeds of three, the usual faults
 * accompany each change.
 *
 * <ul>
 *   <li>E12: a resource never accepts a term again after another one.
 *   <li>Flapping: a store or election that has lost a resource gets it back only by a move.
 *   <li>Back-off: a candidate that is refused begins few terms.
 *   <li>Slot twice, Slot lost: through a move each slot is written once, but for what its policy makes of a run that a
 *       fault has cut off. {@code CATCH_UP} loses no slot while the job's records exist.
 *   <li>Own slot: a process never repeats its own slot, even if the store is rolled back.
 *   <li>Once: an operation takes effect once, whatever changes.
 *   <li>Progress: when the move is made and the faults have ended, every resource is written within a bound.
 *   <li>Exclusion, Lock refused: a lock never has two valid holders, and its guard accepts each.
 *   <li>Lock failed, Lock hangs, Lock waits: only an instance that was left behind fails to get a lock, and it names
 *       the move. Every call ends. Without faults, no call waits for a move that all instances follow.
 *   <li>Half a move: a move that times out, or whose mover dies among followers, has moved all names or none.
 *   <li>Exception: see {@link Violations}.
 * </ul>
 *
 * <p>In about a quarter of the seeds every instance also takes locks. All changes of those seeds are moves.
 *
 * <p>Two cases are excused and counted: two stores have drawn the same id for their counters, or a move without a
 * source has to be given the resource's token. In one seed of six, the first deployment has instances that see no moves
 * and compare only tokens, so that the resources have fences without a writer, as in old stored data.
 */
public final class ChangeSimulation {
    private static final List<String> NAMES = List.of("shop", "market");
    private static final Duration TTL_DEFAULT = Duration.ofSeconds(5);

    /** The pauses of a refused candidate, of a job's retries and of a follower; six TTLs are added for dead keys. */
    private static final Duration RECOVERY = Duration.ofSeconds(30);

    /** For a step that has to outlast the faults. */
    private static final Duration STEP_MAX = Duration.ofMinutes(3);

    private final VirtualTime time = new VirtualTime();
    private final Scene scene;
    private final boolean byTokens;
    private final Application application;
    private final List<RestorableStore> stores = new ArrayList<>();
    private final Map<RestorableStore, List<Backup>> backups = new HashMap<>();
    /** All that are not gone, also those that shut down. */
    private final List<Instance> instances = new ArrayList<>();

    /** Instances of earlier deployments that were started again. */
    private final List<Instance> stragglers = new ArrayList<>();

    private final FailedMoves failedMoves;
    private final int replicas;
    private Deployment deployment;
    private long faultsEndNanos;
    private boolean remedyLogged;

    /** @param seed determines all events */
    public ChangeSimulation(long seed) {
        this(seed, Trace.OFF);
    }

    /** @param output receives a line for each event */
    public ChangeSimulation(long seed, Consumer<String> output) {
        SplittableRandom random = new SplittableRandom(seed);
        Trace trace = new Trace(time, output);
        Duration ttl = random.nextBoolean() ? TTL_DEFAULT : World.TTL.multipliedBy(2);
        this.scene = new Scene(
                time,
                random,
                trace,
                new Violations(trace, this::logged),
                new Preemptions(random.split(), trace, ttl, Preemptions.Clocks.SUSPENDED, false),
                ttl,
                random.nextInt(3) == 0,
                new TreeMap<>());
        this.byTokens = scene.oneIn(6);
        for (String name : List.of("east", "west")) {
            stores.add(new RestorableStore(name, time, random, ttl));
        }
        boolean timed = scene.quiet() && stores.stream().noneMatch(RestorableStore::isEmulated);
        Optional<LockedCalls> locks =
                !byTokens && scene.oneIn(3) ? Optional.of(new LockedCalls(scene, timed)) : Optional.empty();
        this.application = new Application(scene, !byTokens, locks);
        this.failedMoves = new FailedMoves(scene, application);
        this.replicas = random.nextInt(1, 4);
        this.deployment =
                new Deployment(stores.getFirst(), NAMES.getFirst(), hasJobs() && scene.oneIn(4), Optional.empty());
    }

    /** The result of a run. */
    public record Result(Outcome outcome) {
        @Nullable
        String violation() {
            return outcome.violation();
        }
    }

    public Result run() {
        scene.violations().watch(this::simulate);
        instances.forEach(Instance::kill);
        Thread.interrupted(); // by the end of a term, while a run took its time
        Map<String, Long> counts = new TreeMap<>(scene.counts());
        long terms = Objects.requireNonNullElse(counts.remove("terms"), 0L);
        Preemptions preemptions = scene.preemptions();
        return new Result(
                new Outcome(scene.violations().all(), terms, preemptions.pauses(), preemptions.jumps(), counts));
    }

    private void simulate() {
        scene.trace()
                .event("all", "TTL %s, quiet %s, resources %s", scene.ttl(), scene.quiet(), application.resources());
        for (int i = 0; i < replicas; i++) {
            start(deployment, byTokens && (i == 0 || scene.oneIn(2)) ? Build.WITHOUT_COUNTERS : Build.TODAY);
        }
        settle(false);
        int changes = scene.random().nextInt(1, 4);
        for (int i = 0; i < changes && !scene.violations().any(); i++) {
            stores.forEach(store ->
                    backups.computeIfAbsent(store, none -> new ArrayList<>()).add(store.backup()));
            remedyLogged = false;
            if (application.locks().isPresent()) {
                moveWithLocks(hasJobs() && scene.oneIn(6) ? otherwiseSpread() : elsewhere());
                continue;
            }
            beginFaults();
            pass(3);
            // Comparing only tokens is safe on one counter only, which a move away from it does not touch.
            change(byTokens && i == 0 ? 0 : scene.random().nextInt(11));
        }
    }

    private void change(int kind) {
        switch (kind) {
            case 0, 1, 2 -> moveTo(elsewhere());
            case 3 -> moveTo(hasJobs() ? otherwiseSpread() : elsewhere());
            case 4, 5 -> deployWithoutMove(hasJobs() && scene.oneIn(4) ? otherwiseSpread() : elsewhere());
            case 6 -> restore("emptied stores", Backup.EMPTY);
            case 7 -> restore("restored stores", anyOf(backupsOfStore()));
            case 8 -> abandonStore();
            default -> failOver();
        }
    }

    /** There are two stores and two names, so many a move goes back. */
    private Deployment elsewhere() {
        int what = scene.random().nextInt(4);
        return new Deployment(
                what == 0 ? deployment.store() : otherStore(),
                NAMES.get(NAMES.indexOf(deployment.election()) ^ (what < 2 ? 1 : 0)),
                deployment.spread() != (hasJobs() && scene.oneIn(8)),
                Optional.empty());
    }

    private RestorableStore otherStore() {
        return stores.get(stores.indexOf(deployment.store()) ^ 1);
    }

    private Deployment otherwiseSpread() {
        return new Deployment(deployment.store(), deployment.election(), !deployment.spread(), Optional.empty());
    }

    private void moveTo(Deployment next) {
        move(deployment, next, 0);
        settle(false);
    }

    /** A change of the store mostly takes two deployments, as the manual says; otherwise the old one is left behind. */
    private void moveWithLocks(Deployment to) {
        LockedCalls locks = application.locks().orElseThrow();
        Deployment from = deployment;
        Optional<Deployment> source = Optional.of(from).filter(other -> !other.sharesElectionWith(to));
        Deployment moving =
                to.with(Optional.of(new Move("move-" + announce("moves", to), source, 0, LockedCalls.NAMES)));
        boolean twoStores = from.store() != to.store();
        boolean taught = twoStores && !scene.oneIn(3);
        if (taught) {
            roll(from.with(Optional.empty()).following(moving), false);
            settle(false);
        }
        if (twoStores && scene.oneIn(4)) {
            failedMoves.timeOut(from, to);
            settle(false);
        }
        beginFaults();
        application.resources().forEach(resource -> resource.invite(to));
        if (taught && scene.oneIn(2)) {
            failedMoves.die(moving.following(moving));
        } else if (twoStores && !taught) {
            locks.leaveBehind(deployment);
        }
        roll(taught || (twoStores && scene.oneIn(2)) ? moving.following(moving) : moving, false);
        settle(false);
    }

    /** The remedy is the move that was left out, or the way back. */
    private void deployWithoutMove(Deployment next) {
        announce("deployments without a move", next);
        Deployment before = deployment;
        application.jobs().forEach(GuardedJob::allowRepeats);
        roll(next, false);
        pass(10);
        if (scene.oneIn(3)) {
            move(next, before, 0);
        } else {
            move(before, next, 0);
        }
        settle(false);
    }

    private void restore(String what, Backup backup) {
        List<Backup> taken = backupsOfStore();
        goBack(what, backup);
        pass(10);
        moveWithoutSource(deployment);
        settle(!backup.equals(taken.getLast()));
    }

    private List<Backup> backupsOfStore() {
        return Objects.requireNonNull(backups.get(deployment.store()));
    }

    /** The move takes the old store for lost, although its leader goes on. */
    private void abandonStore() {
        announce("abandoned stores", deployment.store());
        application.jobs().forEach(GuardedJob::allowRepeats);
        moveWithoutSource(new Deployment(otherStore(), deployment.election(), deployment.spread(), Optional.empty()));
        settle(true);
    }

    /** An asynchronous standby takes over. The operator does nothing unless the log asks for it. */
    private void failOver() {
        Backup replicated = deployment.store().backup();
        pass(5);
        goBack("failovers that lose writes", replicated);
        if (!recovers() && remedyLogged) {
            scene.count("failovers that need a move");
            moveWithoutSource(deployment);
        }
        settle(false);
    }

    private void goBack(String what, Backup backup) {
        announce(what, deployment.store());
        application.jobs().forEach(GuardedJob::allowRepeats);
        // The backup may be from before a change of the spreading, and the instances make their move again.
        application.resources().forEach(resource -> resource.invite(deployment));
        application.forgetMoves();
        deployment.store().goBackTo(backup);
    }

    /** Only the clock says where the lost tokens ended. If they were ahead of it, the operator has to name them. */
    private void moveWithoutSource(Deployment to) {
        move(to, to, 0);
        if (!recovers() && remedyLogged) {
            scene.count("moves that need the resource's token");
            long token =
                    application.resources().stream().mapToLong(Resource::token).reduce(0, Math::max);
            move(to, to, token);
        }
    }

    /** Each new instance makes the move at its start, or else operators do before the first one starts. */
    private void move(Deployment from, Deployment to, long aboveToken) {
        String name = "move-" + announce("moves", to);
        Optional<Deployment> source = Optional.of(from).filter(other -> !other.sharesElectionWith(to));
        Deployment moving = to.with(Optional.of(new Move(name, source, aboveToken, List.of())));
        application.resources().forEach(resource -> resource.invite(to));
        boolean lasting = source.equals(Optional.of(deployment)) && !byTokens && scene.oneIn(2);
        if (scene.random().nextBoolean()) {
            roll(moving, lasting);
        } else {
            awaitReady(start(moving, Build.COMMAND, scene.random().nextInt(1, 3)));
            roll(to.with(Optional.empty()), lasting);
        }
    }

    /**
     * Replaces the instances, one at a time or all at once. Afterwards one of the old deployment may start again.
     *
     * @param lasting whether that one stays through the next changes
     */
    private void roll(Deployment next, boolean lasting) {
        List<Instance> old = instances.stream()
                .filter(instance -> !instance.isRetired() && !stragglers.contains(instance))
                .toList();
        int atOnce = scene.oneIn(3) ? replicas : 1;
        for (int i = 0; i < replicas; i += atOnce) {
            awaitReady(start(next, Build.TODAY, atOnce));
            pass(4);
            old.subList(i, i + atOnce).forEach(Instance::retire);
        }
        if (scene.oneIn(3)) {
            announce("restarts of an old deployment", deployment);
            Instance late =
                    start(deployment, old.getFirst().comparesOnlyTokens() ? Build.WITHOUT_COUNTERS : Build.TODAY);
            stragglers.add(late);
            pass(6);
            if (!lasting) {
                late.retire();
            }
        }
        deployment = next;
    }

    private List<Instance> start(Deployment of, Build build, int count) {
        List<Instance> started = new ArrayList<>();
        while (started.size() < count) {
            started.add(start(of, build));
        }
        return started;
    }

    private Instance start(Deployment of, Build build) {
        Instance started = Instance.start(scene, application, of, build);
        instances.add(started);
        return started;
    }

    private void awaitReady(List<Instance> started) {
        if (!await(() -> started.stream().allMatch(Instance::isReady), STEP_MAX)) {
            scene.violations().add("Progress: the move to " + started.getFirst().deployment() + " does not end");
        }
    }

    private void beginFaults() {
        if (scene.quiet()) {
            return;
        }
        faultsEndNanos = time.nanos() + 3 * Scene.SECOND + scene.nanosUpTo(12);
        stores.forEach(store -> store.faults(scene.oneIn(2) ? StoreFaults.NONE : World.randomFaults(scene.random())));
        scene.preemptions().enable(true);
        application.slowRuns(true);
        time.after(scene.nanosUpTo(4), this::disturb);
        time.after(faultsEndNanos - time.nanos(), () -> {
            scene.trace().event("all", "the faults end");
            stores.forEach(store -> store.faults(StoreFaults.NONE));
            scene.preemptions().enable(false);
            application.slowRuns(false);
        });
    }

    private void disturb() {
        if (time.nanos() >= faultsEndNanos) {
            return;
        }
        if (scene.oneIn(6)) {
            RestorableStore store = anyOf(stores);
            store.goAway(Duration.ofNanos(scene.trace().fault(store, "unavailable", scene.nanosUpTo(6))));
        } else {
            anyOf(instances).disturb();
        }
        time.after(scene.nanosUpTo(6), this::disturb);
    }

    /** Waits until the faults have ended and the old instances are gone, and then for a write to every resource. */
    private boolean recovers() {
        time.runUntil(faultsEndNanos);
        await(() -> instances.stream().allMatch(instance -> instance.isGone() || !instance.isRetired()), STEP_MAX);
        instances.removeIf(Instance::isGone);
        long calmNanos = time.nanos();
        return await(
                () -> application.idleSince(calmNanos).isEmpty(),
                RECOVERY.plus(scene.ttl().multipliedBy(6)));
    }

    /** @param forgotten see {@link GuardedJob#settled} */
    private void settle(boolean forgotten) {
        application.locks().ifPresent(locks -> {
            time.runUntil(faultsEndNanos);
            long calmNanos = time.nanos();
            if (!await(() -> locks.waitingSince(calmNanos).isEmpty(), RECOVERY.plusSeconds(20))) {
                scene.violations().add("Lock hangs: " + locks.waitingSince(calmNanos));
            }
        });
        if (recovers()) {
            application.settled(forgotten);
        } else {
            List<Resource> idle = application.idleSince(time.nanos() - RECOVERY.toNanos());
            scene.violations().add("Progress: " + deployment + " does not write " + idle);
        }
    }

    /** Polls four times in a second, which is cheaper than after each event. */
    private boolean await(BooleanSupplier condition, Duration bound) {
        long endNanos = time.nanos() + bound.toNanos();
        while (!condition.getAsBoolean() && time.nanos() < endNanos) {
            time.runFor(Duration.ofMillis(250));
        }
        return condition.getAsBoolean();
    }

    private void pass(long secondsMax) {
        time.runFor(Duration.ofNanos(scene.nanosUpTo(secondsMax)));
    }

    /** Traces a change, and returns its number among those of its kind. */
    private long announce(String kind, Object subject) {
        scene.trace().event("all", "CHANGE: %s: %s", kind, subject);
        return scene.count(kind);
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(scene.random().nextInt(choices.size()));
    }

    private boolean hasJobs() {
        return !application.jobs().isEmpty();
    }

    private void logged(String format, Supplier<String> line) {
        remedyLogged |= format.startsWith("write-refused") || format.startsWith("election-moved-away");
        application.logged(format, line);
    }
}
