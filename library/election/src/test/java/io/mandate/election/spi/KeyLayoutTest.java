package io.mandate.election.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.partitions.plan.Plan;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyLayoutTest {
    @Test
    void aHistoryIsFoundByItsPrefixAndNamesItsElection() {
        String key = KeyLayout.historyKey("a/terms");

        assertThat(key).startsWith(KeyLayout.historyPrefix());
        assertThat(KeyLayout.electionOfHistory(key)).contains("a/terms");
        assertThat(KeyLayout.electionOfHistory(KeyLayout.historyPrefix() + "terms"))
                .isEmpty();
    }

    @Test
    void anElectionIsAPartitionOnlyIfItsWorkloadHasSoMany() {
        assertThat(KeyLayout.workloadOf(KeyLayout.electionOfPartition("a/b", 7), workload -> 8))
                .contains("a/b");
        assertThat(KeyLayout.workloadOf(KeyLayout.electionOfPartition("a/b", 8), workload -> 8))
                .isEmpty();
        assertThat(KeyLayout.workloadOf("a/07", workload -> 8)).isEmpty();
        assertThat(KeyLayout.workloadOf("a/99999999999", workload -> 8)).isEmpty();
    }

    @Test
    void aPlanTellsItsPartitions() {
        assertThat(KeyLayout.partitionsOf(Plan.empty(6).text())).isEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "plan", "mandate-plan-2\npartitions 6\n", "mandate-plan-1z *", "mandate-plan-1z AAAA"})
    void anyOtherValueHasNoPartitions(String value) {
        assertThat(KeyLayout.partitionsOf(value)).isZero();
    }
}
