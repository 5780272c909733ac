package io.mandate.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberFailureTest {
    @ParameterizedTest
    @CsvSource({"unhealthy cluster, true, false", "no leader, false, false", "request timed out, false, true"})
    void theTextSaysWhatBecameOfAnUnavailableWrite(String text, boolean isAnswer, boolean mayHaveHadEffect) {
        MemberFailure failure =
                new MemberFailure("a:2379", Status.UNAVAILABLE.withDescription("etcdserver: " + text), true);

        assertThat(failure.isAnswer()).isEqualTo(isAnswer);
        assertThat(failure.mayHaveHadEffect()).isEqualTo(mayHaveHadEffect);
    }
}
