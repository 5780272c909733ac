package io.mandate.verify.simulation.change;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Moves that time out or whose mover dies, and that nobody makes again. The running instances must not suffer. */
final class FailedMoves {
    static final String DEATHS = "movers that die";

    private static final String BUSY_ELECTION = "report";
    private static final Duration STEP_MAX = Duration.ofMinutes(3);

    private final Scene scene;
    private final Application application;
    private final VirtualScheduler process;
    private final Map<RestorableStore, LeaseStore> stores = new HashMap<>();

    FailedMoves(Scene scene, Application application) {
        this.scene = scene;
        this.application = application;
        this.process = new VirtualScheduler(scene.time(), "bystander");
    }

    /** The move also covers an election whose leader does not hand over. Only while there are no faults. */
    void timeOut(Deployment from, Deployment to) {
        String election = BUSY_ELECTION + scene.count("moves that time out");
        Election busy = process.election(connect(from.store()), scene.random().nextLong())
                .name(election)
                .candidate("bystander")
                .executor(new VirtualExecutor(process))
                .join();
        Leadership held = await(busy.lead());
        List<String> also =
                Stream.concat(LockedCalls.NAMES.stream(), Stream.of(election)).toList();
        run(
                to.with(Optional.of(new Deployment.Move("past-" + election, Optional.of(from), 0, also))),
                Instance.Build.HASTY_COMMAND);
        await(held.release());
        await(busy.closeAsync());
    }

    /** Makes a move with a mover that dies, while all instances follow it. */
    void die(Deployment moving) {
        scene.count(DEATHS);
        run(moving, Instance.Build.DOOMED_COMMAND);
    }

    private void run(Deployment moving, Instance.Build build) {
        Instance mover = Instance.start(scene, application, moving, build);
        scene.time().runUntil(mover::isGone, STEP_MAX);
        long endNanos = scene.time().nanos() + STEP_MAX.toNanos();
        do {
            scene.time().runFor(Duration.ofSeconds(2));
            if (Counters.isWholeOrNothing(moving, this::origins)) {
                return;
            }
        } while (scene.time().nanos() < endNanos);
        scene.violations().add("Half a move: " + build + " to " + moving + " has moved only some names");
    }

    private List<String> origins(RestorableStore store) {
        List<Entry> found = null;
        while (found == null) {
            found = await(connect(store)
                            .list("mandate/origin/", LeaseStore.LIST_MAX)
                            .handle((entries, failure) -> Optional.ofNullable(entries)))
                    .orElse(null);
        }
        return found.stream().map(Entry::value).toList();
    }

    private LeaseStore connect(RestorableStore store) {
        return stores.computeIfAbsent(store, first -> store.withLeases(store.connect(process), process));
    }

    private <A> A await(CompletionStage<A> answer) {
        CompletableFuture<A> future = answer.toCompletableFuture();
        if (!scene.time().runUntil(future::isDone, STEP_MAX)) {
            throw new AssertionError("the bystander has got no answer");
        }
        return future.join();
    }
}
