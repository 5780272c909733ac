package io.mandate.election.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.mandate.election.ElectionRuntime;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.junit.jupiter.api.Test;

class FrameworksTest {
    @Test
    void aScheduleThatDoesNotAdvanceFailsInsteadOfLoopingForEver() {
        Instant slot = Instant.EPOCH;

        assertThat(Frameworks.schedule(last -> last.plusSeconds(5)).next(slot, slot.plusSeconds(1)))
                .isEqualTo(slot.plusSeconds(5));
        assertThatIllegalStateException()
                .isThrownBy(() -> Frameworks.schedule(last -> last).next(slot, slot))
                .withMessageContaining("must return a later time");
    }

    @Test
    void workersRunTasksAndCannotBeShutDown() {
        try (ElectionRuntime runtime = ElectionRuntime.create()) {
            Executor workers = Frameworks.workers(runtime);

            assertThat(workers).isNotInstanceOf(ExecutorService.class);
            assertThat(CompletableFuture.supplyAsync(
                                    () -> Thread.currentThread().getName(), workers)
                            .join())
                    .startsWith("mandate-work-");
        }
    }
}
