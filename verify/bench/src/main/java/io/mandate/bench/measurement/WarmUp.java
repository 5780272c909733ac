package io.mandate.bench.measurement;

import io.mandate.bench.harness.ClosedLoop;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.LoadClient;
import io.mandate.bench.harness.LoopResult;
import io.mandate.bench.harness.Target;
import java.util.List;

/**
 * Puts load on a cluster until its JVMs have compiled the code that will be measured. A JVM compiles for the branches
 * that it has seen, and compiles again when another one is taken. So a warm-up sends the same requests as the
 * benchmark, and opens new connections every second.
 */
public final class WarmUp {
    /**
     * After so many writes, the compilers of three nodes use less than a twentieth of a core. Two slow cores need 40 to
     * 50 s for them.
     */
    private static final long OPERATIONS = 600_000;

    /** How many times longer than its settings say a warm-up may take, to reach {@link #OPERATIONS}. */
    private static final int EXTENSION_MAX = 3;

    private static final List<Integer> OUTSTANDING_WRITES = List.of(64, 256, 64, 256, 1);
    private static final long STEP_MILLIS = 1_000;

    private interface Load {
        List<LoadClient> clients(Connections connections, int step);
    }

    private WarmUp() {}

    /** Writes for the time of the settings. */
    public static void briefly(Target target) throws InterruptedException {
        run(target, 0, WarmUp::writers);
    }

    /** Writes for the time of the settings, and then until 600,000 writes are done, at most three times as long. */
    public static void fully(Target target) throws InterruptedException {
        run(target, OPERATIONS, WarmUp::writers);
    }

    /** As {@link #fully}, with linearizable reads. */
    static void withReads(Target target, int outstanding) throws InterruptedException {
        run(target, OPERATIONS, (connections, step) -> LoopMeasurement.readClients(connections, outstanding));
    }

    private static List<LoadClient> writers(Connections connections, int step) {
        return LoopMeasurement.casClients(connections, OUTSTANDING_WRITES.get(step % OUTSTANDING_WRITES.size()));
    }

    private static void run(Target target, long operationsMin, Load load) throws InterruptedException {
        long millisMin = target.settings().clusterWarmupMillis();
        double operations = 0;
        for (int step = 0; ; step++) {
            if (step * STEP_MILLIS >= (operations < operationsMin ? EXTENSION_MAX * millisMin : millisMin)) {
                return;
            }
            try (Connections connections = target.connectLoops()) {
                LoopResult done = ClosedLoop.run(load.clients(connections, step), 0, STEP_MILLIS, target.cpu());
                operations += done.perSecond() * STEP_MILLIS / 1_000;
            }
        }
    }
}
