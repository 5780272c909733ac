package io.mandate.verify.simulation.change;

import io.mandate.election.DistributedLock;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.LockHandle;
import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.testkit.time.VirtualScheduler;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The calls under locks that every instance makes, one after the other, and the judge of those locks. */
final class LockedCalls {
    /** What a move has to name. */
    static final List<String> NAMES = List.of("order", "payout");

    static final List<String> LOCKS = List.of("order/1", "order/2", "payout");

    /** Less than the second between the closing of a source and the opening of its target. */
    private static final long IDLE_NANOS_MAX = 500_000_000;

    /** A caller behind a holder in the former store polls again after up to this time. */
    private static final long BACK_OFF_NANOS = 1_300_000_000;

    private record Call(Instance instance, VirtualScheduler process, Lock lock, long beganNanos) {
        boolean isAlive() {
            return instance.livesIn(process);
        }
    }

    private static final class Lock {
        final String name;
        final Map<Call, Term> holders = new LinkedHashMap<>();
        Fence fence = Fence.NONE;
        long releasedNanos;

        Lock(String name) {
            this.name = name;
        }
    }

    private final Scene scene;
    private final List<Lock> locks = LOCKS.stream().map(Lock::new).toList();
    private final Set<Call> waiting = new LinkedHashSet<>();
    private final Set<Deployment> leftBehind = new HashSet<>();
    private final boolean timed;

    /** @param timed whether waits can be judged: there are no faults, and the stores report each change at once */
    LockedCalls(Scene scene, boolean timed) {
        this.scene = scene;
        this.timed = timed;
    }

    /** A move begins that this deployment has not been told of, so its calls may fail. */
    void leaveBehind(Deployment deployment) {
        leftBehind.add(deployment);
    }

    void runOn(Instance instance, VirtualScheduler process, Supplier<ElectionBuilder> builders) {
        Map<String, DistributedLock> opened = new HashMap<>();
        LOCKS.forEach(name -> opened.put(name, builders.get().name(name).lock()));
        call(instance, process, opened);
    }

    private void call(Instance instance, VirtualScheduler process, Map<String, DistributedLock> opened) {
        if (instance.isRetired() || !instance.livesIn(process)) {
            return;
        }
        Call call = new Call(
                instance,
                process,
                locks.get(scene.random().nextInt(locks.size())),
                scene.time().nanos());
        Runnable next = () -> process.deliver(scene.nanosUpTo(1), () -> call(instance, process, opened));
        waiting.add(call);
        scene.preemptions()
                .without(Objects.requireNonNull(opened.get(call.lock.name))::acquireAsync)
                .whenComplete((handle, failure) -> {
                    waiting.remove(call);
                    if (failure != null) {
                        failed(call, failure);
                        next.run();
                    } else if (call.isAlive()) {
                        hold(call, handle, next);
                    }
                });
    }

    private void failed(Call call, Throwable failure) {
        if (leftBehind.contains(call.instance.deployment())
                && String.valueOf(failure).contains("move '")) {
            scene.count("locked calls that were left behind");
        } else if (call.isAlive()) {
            scene.violations().add("Lock failed: " + call.process + " does not get " + call.lock.name + ": " + failure);
        }
    }

    private void hold(Call call, LockHandle handle, Runnable next) {
        scene.trace().event(call.process, "LOCKS %s", handle.term());
        scene.count("locked calls");
        if (scene.preemptions().without(() -> judge(call, handle.term()))) {
            call.lock.holders.put(call, handle.term());
        }
        call.process.deliver(scene.oneIn(25) ? scene.nanosUpTo(8) : scene.nanosUpTo(1) / 3, () -> {
            scene.trace().event(call.process, "UNLOCKS %s", call.lock.name);
            call.lock.holders.remove(call);
            call.lock.releasedNanos = scene.time().nanos();
            handle.unlock();
            next.run();
        });
    }

    /** Returns whether the term is valid. */
    private boolean judge(Call call, Term term) {
        Lock lock = call.lock;
        if (term.remaining().isZero()) {
            return false;
        }
        lock.holders
                .entrySet()
                .removeIf(holder -> !holder.getKey().isAlive()
                        || holder.getValue().remaining().isZero());
        if (!lock.holders.isEmpty()) {
            scene.violations().add("Exclusion: " + term + " begins during " + lock.holders.values());
        }
        long idleNanos = scene.time().nanos() - Math.max(call.beganNanos, lock.releasedNanos);
        long allowedNanos = IDLE_NANOS_MAX + (lock.releasedNanos > call.beganNanos ? BACK_OFF_NANOS : 0);
        if (timed && leftBehind.isEmpty() && idleNanos > allowedNanos) {
            scene.violations().add("Lock waits: " + term + " has waited " + idleNanos / 1_000_000 + " ms for nobody");
        }
        try {
            lock.fence = lock.fence.admit(lock.name, term);
        } catch (StaleTokenException refused) {
            scene.violations().add("Lock refused: " + refused.getMessage());
        }
        return true;
    }

    /** Whether this instance waits for a lock or holds one. */
    boolean isBusy(Instance instance) {
        return Stream.concat(waiting.stream(), locks.stream().flatMap(lock -> lock.holders.keySet().stream()))
                .anyMatch(call -> call.instance == instance && call.isAlive());
    }

    /** Names the calls that began before this time, and still wait. */
    List<String> waitingSince(long nanos) {
        waiting.removeIf(call -> !call.isAlive());
        return waiting.stream()
                .filter(call -> call.beganNanos < nanos)
                .map(call -> call.process + " for " + call.lock.name)
                .toList();
    }
}
