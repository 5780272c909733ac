package io.mandate.verify.simulation.change;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.Term;
import io.mandate.election.TermListener;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.verify.simulation.shared.InterceptedStore;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One instance of a deployment. It is started again, in a new process, whenever it dies before it is retired. */
final class Instance {
    /** What an instance is. */
    enum Build {
        TODAY,
        /** Knows neither counters nor moves. */
        WITHOUT_COUNTERS,
        /** An operator's command: it makes the move, and exits. */
        COMMAND,
        /** A command with a short timeout, which is not repeated. */
        HASTY_COMMAND,
        /** A command that dies at some request, and is not repeated. */
        DOOMED_COMMAND
    }

    /** A move with two spread jobs sends about so many requests. */
    private static final int REQUESTS_OF_A_MOVE = 150;

    private final Scene scene;
    private final Application application;
    private final Deployment deployment;
    private final Build build;
    private final List<Reconnection> connections = new ArrayList<>();
    private @Nullable VirtualScheduler process;
    private @Nullable Election election;
    private int requestsUntilCrash;
    private Runnable unfollow = () -> {};
    private boolean ready;
    private boolean retired;

    private Instance(Scene scene, Application application, Deployment deployment, Build build) {
        this.scene = scene;
        this.application = application;
        this.deployment = deployment;
        this.build = build;
    }

    static Instance start(Scene scene, Application application, Deployment deployment, Build build) {
        Instance instance = new Instance(scene, application, deployment, build);
        instance.boot();
        return instance;
    }

    private void boot() {
        if (retired) {
            return;
        }
        VirtualScheduler started = new VirtualScheduler(scene.time(), "host-" + scene.count("processes"));
        process = started;
        started.setWallForward(scene.quiet() ? 0 : scene.nanosUpTo(2) - Scene.SECOND);
        scene.trace().event(started, "starts as %s with %s", build, deployment);
        LeaseStore store = scene.preemptions().of(started, connect(started, deployment.store()), World.DRIFT_BOUND);
        Map<RestorableStore, LeaseStore> connected = new HashMap<>(Map.of(deployment.store(), store));
        Function<RestorableStore, LeaseStore> stores =
                any -> connected.computeIfAbsent(any, other -> connect(started, other));
        if (deployment.followed().isPresent()) {
            Deployment followed = deployment.followed().get();
            unfollow = scene.preemptions()
                    .without(() ->
                            Counters.follow(configure(started, stores.apply(followed.store())), followed, stores));
            if (build == Build.TODAY) {
                takeLocks(started, store);
            }
        }
        if (deployment.move().isEmpty()) {
            join(started, store);
            return;
        }
        String move = deployment.move().orElseThrow().name();
        if (application.mayHaveForgotten(move)) {
            application.resources().forEach(resource -> resource.invite(deployment));
        }
        requestsUntilCrash = build == Build.DOOMED_COMMAND || (!scene.quiet() && scene.oneIn(3))
                ? scene.random()
                        .nextInt(
                                1,
                                REQUESTS_OF_A_MOVE
                                        + 30
                                                * deployment
                                                        .move()
                                                        .orElseThrow()
                                                        .also()
                                                        .size())
                : 0;
        Counters.move(
                        configure(started, store),
                        deployment,
                        stores,
                        build == Build.HASTY_COMMAND ? Duration.ofSeconds(12) : Duration.ofMinutes(5))
                .whenComplete((made, failure) -> started.deliver(() -> {
                    requestsUntilCrash = 0;
                    scene.trace().event(started, "has moved: %s", failure == null ? made : failure);
                    if (failure == null) {
                        application.recordMove(move);
                        join(started, store);
                    } else if (build == Build.HASTY_COMMAND) {
                        retire();
                    } else {
                        scene.violations().add("Progress: a move has failed: " + failure);
                    }
                }));
    }

    private LeaseStore connect(VirtualScheduler started, RestorableStore to) {
        Reconnection connection = to.connect(started);
        connections.add(connection);
        LeaseStore store = to.withLeases(connection, started);
        LeaseStore traced = scene.trace().requests(started + " " + to, store);
        return new InterceptedStore(build == Build.WITHOUT_COUNTERS ? Counters.hiddenIn(traced) : traced) {
            @Override
            protected <A> CompletionStage<A> intercept(Request request, Supplier<CompletionStage<A>> send) {
                if (livesIn(started) && requestsUntilCrash > 0 && --requestsUntilCrash == 0) {
                    scene.count("crashes within a move");
                    crash();
                }
                return livesIn(started) ? send.get() : new CompletableFuture<>();
            }
        };
    }

    private ElectionBuilder configure(VirtualScheduler started, LeaseStore store) {
        return started.election(store, scene.random().nextLong())
                .name(deployment.election())
                .candidate(started.toString())
                .ttl(scene.ttl())
                .historyLength(0)
                .executor(
                        new VirtualExecutor(started, World.MILLI, scene.random().split()));
    }

    private void join(VirtualScheduler started, LeaseStore store) {
        ready = true;
        if ((build != Build.TODAY && build != Build.WITHOUT_COUNTERS) || retired) {
            retire();
            return;
        }
        try {
            Election joined = configure(started, store)
                    .listener(new TermListener() {
                        @Override
                        public void began(Term term) {
                            scene.count("terms");
                        }
                    })
                    .join();
            if (livesIn(started)) {
                election = joined;
                application.runOn(this, started, joined);
                if (deployment.followed().isEmpty()) {
                    takeLocks(started, store);
                }
            }
        } catch (IllegalStateException storeClosed) {
            if (livesIn(started)) {
                throw storeClosed;
            }
        }
    }

    private void takeLocks(VirtualScheduler started, LeaseStore store) {
        application
                .locks()
                .ifPresent(calls -> scene.preemptions().without(() -> {
                    calls.runOn(this, started, () -> configure(started, store));
                    return calls;
                }));
    }

    /** Brings one of the usual faults upon this instance. */
    void disturb() {
        if (process == null || retired) {
            return;
        }
        long nanos = scene.random().nextLong(2 * scene.ttl().toNanos());
        switch (scene.random().nextInt(4)) {
            case 0 -> crash();
            case 1 -> process.pause(scene.trace().fault(process, "process paused", nanos));
            case 2 ->
                connections
                        .get(scene.random().nextInt(connections.size()))
                        .partition(Duration.ofNanos(scene.trace().fault(process, "partitioned", nanos)));
            default -> {
                if (election != null) {
                    process.deliver(election::resign);
                }
            }
        }
    }

    private void crash() {
        scene.trace().event(String.valueOf(process), "FAULT: killed");
        retired |= build == Build.DOOMED_COMMAND;
        kill();
        scene.time().after(scene.nanosUpTo(2), this::boot);
    }

    void kill() {
        if (process != null) {
            process.kill();
        }
        unfollow.run();
        connections.forEach(Reconnection::close);
        connections.clear();
        process = null;
        election = null;
    }

    /** Shuts down in order, and is killed if that takes too long. */
    void retire() {
        retired = true;
        Election joined = election;
        if (process == null || joined == null) {
            kill();
            return;
        }
        scene.trace().event(process, "shuts down");
        process.deliver(() -> joined.closeAsync().thenRun(() -> scene.time().after(0, this::exitWhenIdle)));
        scene.time().after((application.locks().isPresent() ? 60 : 10) * Scene.SECOND, this::kill);
    }

    private void exitWhenIdle() {
        if (application.locks().isEmpty()) {
            kill();
        } else {
            scene.time().after(Scene.SECOND, application.locks().get().isBusy(this) ? this::exitWhenIdle : this::kill);
        }
    }

    Deployment deployment() {
        return deployment;
    }

    /** Whether it has ever got past its move. */
    boolean isReady() {
        return ready;
    }

    boolean isRetired() {
        return retired;
    }

    boolean isGone() {
        return retired && process == null;
    }

    /** A task that was stopped in its middle goes on even if its process was killed meanwhile, so it has to ask. */
    boolean livesIn(VirtualScheduler started) {
        return process == started;
    }

    boolean comparesOnlyTokens() {
        return build == Build.WITHOUT_COUNTERS;
    }
}
