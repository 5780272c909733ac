package io.mandate.verify.simulation.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ViolationsTest {
    private final Violations violations = new Violations(new Trace(new VirtualTime(), Trace.OFF));

    @Test
    void anExceptionThatIsThrownFailsTheSeed() {
        violations.watch(() -> {
            throw new AssertionError("thrown");
        });
        assertThat(violations.all().get("Exception")).contains("thrown");
    }

    @Test
    void anExceptionThatIsOnlyReportedFailsTheSeed() {
        Thread thread = Thread.currentThread();
        violations.watch(() -> thread.getUncaughtExceptionHandler().uncaughtException(thread, new Error("reported")));
        assertThat(violations.all().get("Exception")).contains("reported");
    }

    @Test
    void aLoggedErrorFailsTheSeedAndAWarningDoesNot() {
        violations.watch(() -> {
            LoggerFactory.getLogger("io.mandate.election").warn("lease-ended why={}", "PAUSED");
            LoggerFactory.getLogger("io.mandate.election").error("loop-failed cause={}", "logged");
        });
        assertThat(violations.all().get("Exception")).contains("loop-failed cause=logged");
    }
}
