package io.mandate.bench.metric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mandate.bench.SideBySide;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class BenchmarkTest {
    @Test
    void benchmarksAreNamedInAList() {
        assertThat(Benchmark.parse("cas, reads")).containsExactlyInAnyOrder(Benchmark.CAS, Benchmark.READS);
        assertThat(Benchmark.parse("all")).containsExactlyInAnyOrder(Benchmark.values());
    }

    @Test
    void anUnknownBenchmarkIsRefusedWithTheKnownOnes() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Benchmark.parse("cas,wriets"))
                .withMessageContaining("'wriets'")
                .withMessageContaining("failover");
    }

    @Test
    void theHelpNamesEveryBenchmark() {
        String help = new CommandLine(new SideBySide()).getUsageMessage();
        assertThat(help)
                .contains(Arrays.stream(Benchmark.values()).map(Benchmark::id).toList());
    }
}
