import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.testkit.PlantedFault;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.StoreFaults;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.api.Example;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

public class TestInVirtualTime extends Example {
    @Override
    public void run() throws Exception {
        long seed = 1;
// As printed in docs/guides/testing.md:
VirtualTime time = new VirtualTime();
SimulatedStore store = new SimulatedStore(time, seed);
store.faults(StoreFaults.SOME);
VirtualScheduler process = new VirtualScheduler(time, "one", 0.995);
Election election = Election.on(store.client(process))
        .name("billing")
        .scheduler(process, seed)
        .executor(new VirtualExecutor(process))
        .join();
CompletableFuture<Leadership> led = election.lead();
assertThat(time.runUntil(led::isDone, Duration.ofMinutes(1))).isTrue();
process.pause(Duration.ofSeconds(10).toNanos());
time.runFor(Duration.ofSeconds(20));
// End of the printed text.
        assertThat(led.join().term().ended()).isDone();
// As printed in docs/guides/testing.md:
store.plant(PlantedFault.CREATIONS_REPEAT)
// End of the printed text.
        ;
    }
}
