package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Jobs;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("integration")
@Timeout(120)
class ChildContextTest {
    @AutoClose
    private final Instances instances = new Instances();

    static class Failing {
        @LeaderScheduled(name = "charge", fixedRate = "100ms")
        void charge() {
            throw new IllegalStateException("card 4111");
        }
    }

    @Test
    void aChildContextHasItsOwnLimitsOfJobs() {
        ConfigurableApplicationContext parent = instances.start("");
        Jobs jobs = Jobs.of(instances.store.connect(), "shop");

        Instances.runner()
                .withParent(parent)
                .withPropertyValues("mandate.jobs.failure-messages-kept=0")
                .withUserConfiguration(Failing.class)
                .run(child -> eventually(
                        "a failed run",
                        () -> jobs.history("charge")
                                .exceptionally(none -> List.of())
                                .join()
                                .toString(),
                        runs -> runs.contains("IllegalStateException")));

        assertThat(jobs.history("charge").join().toString()).doesNotContain("card 4111");
    }
}
