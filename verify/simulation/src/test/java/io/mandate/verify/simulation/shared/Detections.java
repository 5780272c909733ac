package io.mandate.verify.simulation.shared;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The invariants that were first violated in many seeds, by the name at the beginning of each message. */
public final class Detections {
    private final Map<String, Integer> seedsByInvariant = new TreeMap<>();
    private final int seeds;

    /** @param violations one for each seed; null for none */
    public Detections(List<? extends @Nullable Object> violations) {
        this.seeds = violations.size();
        violations.forEach(message -> seedsByInvariant.merge(invariant(message), 1, Integer::sum));
    }

    private static String invariant(@Nullable Object message) {
        return message == null
                ? "nothing"
                : message.toString().replaceFirst("^at \\d+ ms: ", "").replaceFirst(":.*", "");
    }

    /**
     * Requires that a fault violates its invariant in enough seeds, and no unexpected one in any.
     *
     * @param invariants the one that the fault must violate, and others that it may violate first, such as "E3 E1"
     */
    public void assertOnly(String fault, String invariants, int seedsMin) {
        List<String> expected = List.of(invariants.split(" "));
        String invariant = expected.get(0);
        System.out.printf("%s, first violated in %,d seeds: %s%n", fault, seeds, seedsByInvariant);
        assertThat(seedsByInvariant.keySet())
                .as(fault)
                .allMatch(violated -> violated.equals("nothing") || expected.contains(violated));
        assertThat(seedsByInvariant.getOrDefault(invariant, 0))
                .as("%s, of %d seeds", fault, seeds)
                .isGreaterThanOrEqualTo(seedsMin);
    }
}
