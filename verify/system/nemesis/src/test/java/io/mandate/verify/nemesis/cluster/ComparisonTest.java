package io.mandate.verify.nemesis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.nemesis.cluster.Comparison.Outcome;
import io.mandate.verify.result.Result;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    private final Result passed = new Result();
    private final Result stuck = new Result().add("finding", "NO_PROGRESS: for 20 s");
    private final Result waited = new Result().add("waited", "while n3 is absent");

    @Test
    void aPlanFromWhichOnlyEtcdRecoversIsAFinding() {
        assertThat(Outcome.of(stuck, passed)).isEqualTo(Outcome.ONLY_ETCD);
        assertThat(Outcome.of(stuck, new Result().add("finding", "LEASE_ENDED_EARLY: by 1 ms")))
                .isEqualTo(Outcome.ONLY_ETCD);
        assertThat(Outcome.of(stuck, stuck)).isEqualTo(Outcome.NEITHER);
        assertThat(Outcome.of(passed, stuck)).isEqualTo(Outcome.ONLY_MANDATE);
    }

    @Test
    void aNamedWaitIsCountedApartAndExcusesNoFinding() {
        assertThat(Outcome.of(waited, passed)).isEqualTo(Outcome.NAMED_WAIT);
        assertThat(Outcome.of(waited, waited)).isEqualTo(Outcome.BOTH_RECOVER);
        assertThat(Outcome.of(stuck.add("waited", "while n3 is absent"), passed))
                .isEqualTo(Outcome.ONLY_ETCD);
    }

    @Test
    void aVoidRunProvesNoRecovery() {
        Result empty = new Result().add("gap", "PAUSE did not fire");
        assertThat(Outcome.of(empty, passed)).isEqualTo(Outcome.VOID);
        assertThat(Outcome.of(passed, empty)).isEqualTo(Outcome.VOID);
    }
}
