package io.mandate.verify.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.PrintStream;
import java.util.List;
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
     * @param arguments a {@link SeededKind}; the seed; and optionally a planted fault, if the simulation has any
     */
    public static void main(String[] arguments) {
        // The trace says the same, with virtual times.
        ((Logger) LoggerFactory.getLogger("io.mandate")).setLevel(Level.ERROR);
        System.exit(run(List.of(arguments), System.out, System.err));
    }

    static int run(List<String> arguments, PrintStream out, PrintStream err) {
        SeededKind.Run run;
        try {
            if (arguments.size() < 2 || arguments.size() > 3) {
                throw new IllegalArgumentException("expected a simulation, a seed and at most one fault: " + arguments);
            }
            long seed = seed(arguments.get(1));
            SeededKind kind = SeededKind.named(arguments.getFirst());
            String fault = arguments.size() == 3 ? arguments.get(2) : SeededKind.NONE;
            kind.requireFault(fault);
            run = kind.run(seed, fault, out::println);
        } catch (IllegalArgumentException refused) {
            err.println("dev: " + refused.getMessage());
            return REFUSED;
        }
        String replayed = String.join(" ", arguments);
        String violation = run.violation();
        String held = run.excuse() == null ? "every invariant held" : "excused by " + run.excuse();
        out.println(violation == null ? replayed + ": " + held : replayed + ": VIOLATED " + violation);
        return violation == null ? HELD : VIOLATED;
    }

    static long seed(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException("'" + text + "' is no seed: a seed is a whole number", notANumber);
        }
    }
}
