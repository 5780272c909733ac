package io.mandate.bench.measurement;

import io.mandate.bench.harness.ClosedLoop;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.LoopResult;
import io.mandate.bench.harness.Target;
import java.util.List;

/**
 * Writes to a new cluster until a JVM has compiled what it runs. A JVM compiles for the branches that it has seen, and
 * compiles again when another one is taken. So the heating has the loads that are measured, on new connections too.
 */
public final class Heating {
    /**
     * After so many writes, the compilers of three nodes use less than a twentieth of a processor. Two slow processors
     * need 40 to 50 s for them.
     */
    private static final long WRITES = 600_000;

    /** How many times longer than its settings say a cluster is heated, to reach {@link #WRITES}. */
    private static final int EXTENSION_MAX = 3;

    private static final List<Integer> OUTSTANDING = List.of(64, 256, 64, 256, 1);
    private static final long STEP_MILLIS = 1_000;

    private Heating() {}

    /** Heats for the time of the settings. */
    public static void briefly(Target target) throws InterruptedException {
        heat(target, 0);
    }

    /** Heats for the time of the settings, and then until 600,000 writes are done, at most three times as long. */
    public static void fully(Target target) throws InterruptedException {
        heat(target, WRITES);
    }

    private static void heat(Target target, long writesMin) throws InterruptedException {
        long millisMin = target.settings().heatMillis();
        double writes = 0;
        for (int step = 0; ; step++) {
            long millis = step * STEP_MILLIS;
            if (millis >= (writes < writesMin ? EXTENSION_MAX * millisMin : millisMin)) {
                return;
            }
            writes += write(target, OUTSTANDING.get(step % OUTSTANDING.size())).perSecond() * STEP_MILLIS / 1_000;
        }
    }

    private static LoopResult write(Target target, int outstanding) throws InterruptedException {
        try (Connections connections = target.connectLoops()) {
            return ClosedLoop.run(LoopMeasurement.casClients(connections, outstanding), 0, STEP_MILLIS, target.cpu());
        }
    }
}
