package io.mandate.verify.nemesis.application;

import io.mandate.verify.nemesis.rig.Journal;
import io.mandate.verify.nemesis.rig.Seeds;
import io.mandate.verify.result.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs scenarios with a {@link Change}, several at once. Each has its own servers. */
public final class Changes {
    /** Begins the name of such a run. */
    public static final String NAME = "changes";

    private static final int AT_ONCE_MAX = 3;

    private Changes() {}

    public static List<Result> run(String name, Seeds seeds, Path results, Path scratch)
            throws InterruptedException, ExecutionException {
        // These fail here, and not in a scenario, if a build is missing.
        Build.RELEASED.classPath();
        Build.ofRun(name).classPath();
        ExecutorService threads = Executors.newFixedThreadPool(
                Math.min(AT_ONCE_MAX, Runtime.getRuntime().availableProcessors()));
        try {
            List<Future<Result>> running = seeds.all().stream()
                    .map(seed -> threads.submit(() -> scenario(name, seed, results, scratch)))
                    .toList();
            List<Result> all = new ArrayList<>();
            for (Future<Result> result : running) {
                all.add(result.get());
            }
            return all;
        } finally {
            threads.shutdownNow();
        }
    }

    private static Result scenario(String name, long seed, Path results, Path scratch) throws IOException {
        ChangePlan plan = ChangePlan.of(seed);
        Result result = Result.once(results.resolve("applications/" + name + "/seed-" + seed), (empty, directory) -> {
            Journal journal = new Journal(empty, directory);
            try (ChangeScenario scenario = new ChangeScenario(plan, Build.ofRun(name), scratch, directory, journal)) {
                scenario.run(empty);
            } catch (Exception | AssertionError stuck) {
                journal.found("NOT_FINISHED: " + stuck);
            }
        });
        synchronized (Changes.class) {
            result.print(
                    "seed " + seed,
                    plan + ", " + result.sum("acknowledged") + " writes, " + result.sum("stale")
                            + " refused by the token, " + result.sum("slots") + " slots, " + result.sum("repeated")
                            + " repeated, " + result.sum("missing") + " missing, "
                            + result.text("recovery").replaceFirst(".* ", "") + " ms without a write",
                    System.out);
        }
        return result;
    }
}
