package io.mandate.election.internal.elections.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SupervisedLoopTest {
    @Test
    void anUrgentTaskOvertakesThoseThatWait() {
        VirtualTime time = new VirtualTime();
        List<String> ran = new ArrayList<>();
        SupervisedLoop loop = new SupervisedLoop(new VirtualScheduler(time, "a"), new SupervisedLoop.Supervisor() {
            @Override
            public void beforeTask() {}

            @Override
            public void failed(Throwable defect) {}
        });
        loop.execute(() -> loop.executeFirst(() -> ran.add("renewal")));
        loop.execute(() -> ran.add("campaign"));

        time.runFor(Duration.ofSeconds(1));

        assertThat(ran).containsExactly("renewal", "campaign");
    }
}
