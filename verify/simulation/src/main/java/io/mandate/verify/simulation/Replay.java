package io.mandate.verify.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.mandate.verify.simulation.raft.RaftSimulation;
import io.mandate.verify.simulation.store.StoreSimulation;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Replays one seed of a simulation and prints its events: the main class of {@code ./dev seed}. */
public final class Replay {
    static final int HELD = 0;
    static final int VIOLATED = 1;
    static final int REFUSED = 2;

    private Replay() {}

    /**
     * Prints the trace; exit code 0: every invariant held; 1: one was violated; 2: wrong arguments.
     *
     * @param arguments a {@link SeededKind}, {@code raft} or {@code store}; the seed; and optionally a planted fault,
     *     if the simulation has any
     */
    public static void main(String[] arguments) {
        // The trace says the same, with virtual times.
        ((Logger) LoggerFactory.getLogger("io.mandate")).setLevel(Level.ERROR);
        System.exit(run(List.of(arguments), System.out, System.err));
    }

    static int run(List<String> arguments, PrintStream out, PrintStream err) {
        String violation;
        try {
            if (arguments.size() < 2 || arguments.size() > 3) {
                throw new IllegalArgumentException("expected a simulation, a seed and at most one fault: " + arguments);
            }
            String simulation = arguments.get(0);
            long seed = seed(arguments.get(1));
            String fault = arguments.size() == 3 ? arguments.get(2) : "NONE";
            violation = switch (simulation) {
                case "raft" -> {
                    SeededKind.requireNone(fault);
                    yield new RaftSimulation(seed, out::println).run().violation();
                }
                case "store" -> {
                    SeededKind.requireNone(fault);
                    yield store(seed, out);
                }
                default ->
                    SeededKind.named(simulation)
                            .orElseThrow(() -> new IllegalArgumentException("there is no simulation '" + simulation
                                    + "': use raft, store, or one of " + List.of(SeededKind.values())))
                            .run(seed, fault, out::println)
                            .violation();
            };
        } catch (IllegalArgumentException refused) {
            err.println("dev: " + refused.getMessage());
            return REFUSED;
        }
        String replayed = String.join(" ", arguments);
        out.println(violation == null ? replayed + ": every invariant held" : replayed + ": VIOLATED " + violation);
        return violation == null ? HELD : VIOLATED;
    }

    /** What the nodes log is a part of the transcript. */
    private static @Nullable String store(long seed, PrintStream out) {
        StoreSimulation simulation = new StoreSimulation(seed, out::println);
        return ServerLog.redirected(simulation::logged, simulation::run).violation();
    }

    static long seed(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException("'" + text + "' is no seed: a seed is a whole number", notANumber);
        }
    }
}
