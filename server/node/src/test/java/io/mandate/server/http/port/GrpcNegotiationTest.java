package io.mandate.server.http.port;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.mandate.server.MissingClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrpcNegotiationTest {
    @ParameterizedTest
    @ValueSource(strings = {"InternalProtocolNegotiators", "InternalProtocolNegotiationEvent"})
    void aVersionOfGrpcWithoutTheApiIsRefusedWithTheRemedy(String missing) {
        assertThatIllegalStateException()
                .isThrownBy(() -> new MissingClass("io.grpc.netty." + missing).run(Check.class))
                .withMessageContainingAll(missing, "grpc-bom");
    }

    static final class Check implements Runnable {
        @Override
        public void run() {
            GrpcNegotiation.requireSupported();
        }
    }
}
