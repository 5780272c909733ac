package io.mandate.election.internal.elections.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.TermAction;
import io.mandate.election.internal.elections.runtime.RuntimeAccess;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Virtual time stops with its test, so the shutdown of the JVM must not wait for elections in it. */
class VirtualShutdownTest {
    private final RuntimeDriver driver = new RuntimeDriver();
    private final ElectionRuntime runtime = RuntimeAccess.of(driver);

    private static List<String> waitedFor(RuntimeDriver driver) {
        return driver.leavingAtShutdown().stream().map(Participant::name).toList();
    }

    @Test
    void theShutdownOfTheJvmDoesNotWaitForElectionsAndMembersInVirtualTime() {
        VirtualTime time = new VirtualTime();
        VirtualScheduler process = new VirtualScheduler(time, "killed");
        RuntimeDriver virtual = new RuntimeDriver(name -> process, 1);
        SimulatedStore store = new SimulatedStore(time, 1);
        Election.on(store.client(process))
                .runtime(RuntimeAccess.of(virtual))
                .name("virtual")
                .join();
        PartitionedWorkload.of(store.client(process), "orders", 1)
                .runtime(RuntimeAccess.of(virtual))
                .member("only")
                .join(partition -> {});
        process.kill();
        assertThat(waitedFor(virtual)).isEmpty();
    }

    @Test
    void theShutdownOfTheJvmWaitsForAnElectionInRealTimeUntilItIsClosed() {
        try (InMemoryStore real = SimulatedStore.inMemory()) {
            Election election = Election.on(real).runtime(runtime).name("real").join();
            assertThat(waitedFor(driver)).containsExactly("election real");
            election.close();
            assertThat(waitedFor(driver)).isEmpty();
        }
    }

    @Test
    void theShutdownOfTheJvmLeavesAnElectionToACallerWhoClosesIt() {
        try (InMemoryStore real = SimulatedStore.inMemory()) {
            Election.on(real).runtime(runtime).name("real").shutdownHook(false).join();
            assertThat(waitedFor(driver)).isEmpty();
            runtime.close();
        }
    }

    /** And not for the elections of its partitions, which it closes itself. */
    @Test
    void theShutdownOfTheJvmWaitsForAMemberInRealTimeUntilItIsClosed() {
        try (InMemoryStore real = SimulatedStore.inMemory()) {
            PartitionMembership member = PartitionedWorkload.of(real, "orders", 1)
                    .runtime(runtime)
                    .member("only")
                    .join(partition -> {});
            assertThat(waitedFor(driver)).containsExactly("workload orders");
            member.close();
            assertThat(waitedFor(driver)).isEmpty();
        }
    }

    @Test
    void theShutdownOfTheJvmInterruptsWorkThatOutlastsItsWait() throws InterruptedException {
        CountDownLatch began = new CountDownLatch(3);
        List<String> cleaned = new CopyOnWriteArrayList<>();
        TermAction work = term -> {
            try {
                began.countDown();
                new CountDownLatch(1).await();
            } finally {
                cleaned.add(term.election());
            }
        };
        try (InMemoryStore real = SimulatedStore.inMemory()) {
            Election.on(real).runtime(runtime).name("always").join().runInEveryTerm(work);
            var _ = Election.on(real).runtime(runtime).name("once").join().runWhileLeadingAsync(work);
            PartitionedWorkload.of(real, "orders", 1)
                    .runtime(runtime)
                    .member("only")
                    .join(partition -> work.run(partition.term()));
            began.await();
            Participants hook = new Participants(true);
            driver.leavingAtShutdown().forEach(hook::add);

            hook.leaveWithin(Duration.ofSeconds(2), Duration.ofSeconds(20));

            assertThat(cleaned).hasSize(3);
            assertThat(waitedFor(driver)).isEmpty();
            hook.closeAsync(() -> {}).join();
        }
    }
}
