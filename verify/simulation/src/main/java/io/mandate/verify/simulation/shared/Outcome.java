package io.mandate.verify.simulation.shared;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What every simulation of the election library reports of a seed.
 *
 * @param violations the first violation of each invariant, by its name, in the order of time
 * @param terms terms that began; the simulation of rollouts counts only those in which a job ran
 * @param pauses pauses in the middle of a task
 * @param jumps jumps of a clock in the middle of a task
 * @param counts what else this kind of simulation counts, in the order of printing
 */
public record Outcome(Map<String, String> violations, long terms, long pauses, long jumps, Map<String, Long> counts) {
    public Outcome(Map<String, String> violations, long terms, long pauses, long jumps) {
        this(violations, terms, pauses, jumps, Map.of());
    }

    /** The first violated invariant, and when; null for none. */
    public @Nullable String violation() {
        return violations.values().stream().findFirst().orElse(null);
    }
}
