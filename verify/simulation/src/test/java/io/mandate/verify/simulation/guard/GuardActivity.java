package io.mandate.verify.simulation.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** How often each kind of guard had to refuse a write, in many seeds. */
public final class GuardActivity {
    private GuardActivity() {}

    /** Requires writes that were refused, overtaken and interrupted by a death: without them E2 is hardly tested. */
    public static void assertEnough(List<GuardedWrites.Counts> all) {
        for (GuardedWrites.Kind kind : GuardedWrites.Kind.values()) {
            List<GuardedWrites.Counts> counts =
                    all.stream().filter(count -> count.kind() == kind).toList();
            long written =
                    counts.stream().mapToLong(GuardedWrites.Counts::written).sum();
            long refused =
                    counts.stream().mapToLong(GuardedWrites.Counts::refused).sum();
            long overtaking =
                    counts.stream().mapToLong(GuardedWrites.Counts::overtaking).sum();
            long deaths =
                    counts.stream().mapToLong(GuardedWrites.Counts::deaths).sum();
            System.out.printf(
                    "%s, %,d seeds: %,d writes, %,d of earlier leaders refused, %,d overtook another, "
                            + "%,d ended by a death%n",
                    kind, counts.size(), written, refused, overtaking, deaths);
            assertThat(written).isGreaterThan(10L * counts.size());
            assertThat(List.of(refused, overtaking, deaths))
                    .allSatisfy(times -> assertThat(times).isPositive());
        }
    }
}
