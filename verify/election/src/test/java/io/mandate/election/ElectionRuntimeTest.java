package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionRouter;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What closing a runtime ends, in real time. */
@Timeout(60)
class ElectionRuntimeTest {
    private final InMemoryStore store = SimulatedStore.inMemory();
    private final ElectionRuntime runtime = ElectionRuntime.create();

    @AfterEach
    void close() {
        runtime.close();
        store.close();
    }

    private Election join(String name) {
        return Election.on(store).runtime(runtime).name(name).join();
    }

    private static Set<Thread> threadsOfTheLibrary() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("mandate-"))
                .filter(thread -> !thread.getName().startsWith("mandate-store-in-memory"))
                .collect(Collectors.toSet());
    }

    @Test
    void aRemovedSystemPropertyIsRefused() {
        String name = "mandate.behave-like";
        System.setProperty(name, "0.0.2");
        try {
            assertThatThrownBy(() -> join("election"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining(name);
        } finally {
            System.clearProperty(name);
        }
    }

    @Test
    void closingLeavesEverythingAndEndsAllThreads() throws Exception {
        Set<Thread> before = threadsOfTheLibrary();
        Election election = join("election");
        CountDownLatch leads = new CountDownLatch(1);
        CompletableFuture<Void> work = election.runWhileLeadingAsync(term -> {
            leads.countDown();
            term.resignRequested().join();
        });
        DistributedLock lock = Election.on(store).runtime(runtime).name("lock").lock();
        lock.acquire().close();
        LeaderSchedule schedule = join("schedule")
                .schedule(Schedule.fixedRate(Duration.ofSeconds(1)))
                .start((term, slot) -> {});
        PartitionedWorkload orders =
                PartitionedWorkload.of(store, "orders", 4).runtime(runtime).member("only");
        PartitionMembership member =
                orders.join(partition -> partition.drainRequested().join());
        PartitionRouter router = orders.router();
        member.joined().join();
        router.ready().join();
        leads.await();
        assertThat(threadsOfTheLibrary()).anyMatch(thread -> !before.contains(thread));

        runtime.close();

        assertThat(threadsOfTheLibrary()).isSubsetOf(before);
        assertThat(work).isCompleted();
        assertThat(member.closeAsync()).isCompleted();
        assertThat(schedule.health().state()).isEqualTo(ScheduleHealth.State.CLOSED);
        assertThatIllegalStateException().isThrownBy(lock::acquire).withMessageContaining("is closed");
        // Everything is left in the store too: no lease has to end first.
        assertThat(store.list("election/", 10).toCompletableFuture().join()).isEmpty();
        assertThat(store.list("orders/members/", 10).toCompletableFuture().join())
                .isEmpty();
    }

    @Test
    void closingOneRuntimeLeavesOthersAlone() {
        try (ElectionRuntime other = ElectionRuntime.create()) {
            Election stays = Election.on(store).runtime(other).name("e").join();
            Leadership held = stays.lead().join();
            runtime.close();
            assertThat(held.term().remaining()).isPositive();
            held.close();
        }
    }

    @Test
    void nothingBeginsWithAClosedRuntime() {
        runtime.close();
        runtime.close();
        assertThatIllegalStateException()
                .isThrownBy(() -> join("late"))
                .withMessageContaining("runtime is closed: create another one");
        assertThatIllegalStateException()
                .isThrownBy(() -> PartitionedWorkload.of(store, "orders", 4)
                        .runtime(runtime)
                        .member("late")
                        .join(partition -> {}))
                .withMessageContaining("runtime is closed");
    }

    @Test
    void workCannotCloseTheRuntimeThatWaitsForIt() throws Exception {
        Election election = join("e");
        election.runWhileLeading(term -> assertThatIllegalStateException()
                .isThrownBy(runtime::close)
                .withMessageContaining("the work of election e called close()"));
        election.lead().join().close();
    }

    @Test
    void workCannotWaitForTheRuntimeThatWaitsForIt() throws Exception {
        Election election = join("e");
        CountDownLatch closing = new CountDownLatch(1);
        election.runWhileLeading(term -> {
            CompletableFuture<Void> closed = runtime.closeAsync();
            assertThatIllegalStateException()
                    .isThrownBy(closed::join)
                    .withMessageContaining("the work of election e called join()");
            assertThatIllegalStateException().isThrownBy(runtime::close);
            closing.countDown();
        });
        assertThat(closing.getCount()).isZero();
    }

    @Test
    void closingWaitsForAnElectionThatIsBeingClosed() throws Exception {
        Election election = join("e");
        CountDownLatch leads = new CountDownLatch(1);
        AtomicBoolean returned = new AtomicBoolean();
        CompletableFuture<Void> work = election.runWhileLeadingAsync(term -> {
            leads.countDown();
            term.resignRequested().join();
            // Longer than a runtime takes to end its threads, were it not to wait.
            LockSupport.parkNanos(200_000_000);
            returned.set(true);
        });
        leads.await();
        CompletableFuture<Void> left = election.closeAsync();
        runtime.close();
        assertThat(returned).isTrue();
        assertThat(left).isCompleted();
        assertThat(work).isCompleted();
    }

    @Test
    void workOnTheOnlyThreadOfAnExecutorIsAskedToFinish() throws Exception {
        ExecutorService one = Executors.newSingleThreadExecutor();
        CountDownLatch leads = new CountDownLatch(1);
        Election election = Election.on(store)
                .runtime(runtime)
                .name("e")
                .executor(one)
                .drainTimeout(Duration.ofHours(1))
                .join();
        CompletableFuture<Void> work = election.runWhileLeadingAsync(term -> {
            leads.countDown();
            term.resignRequested().join();
        });
        leads.await();
        election.close();
        assertThat(work).isCompleted();
        one.shutdown();
    }

    /** As when an application server undeploys an application that brings the library with it. */
    @Test
    @Tag("slow")
    void theClassLoaderOfTheLibraryCanBeUnloadedAfterClosing() throws Exception {
        WeakReference<ClassLoader> unloaded = new WeakReference<>(useInAClassLoader());
        while (unloaded.get() != null) {
            assertThat(Thread.interrupted()).as("the time is over").isFalse();
            clearSoftReferences();
        }
    }

    /** The JVM keeps what is softly reachable for minutes, and promises only this: it goes before memory runs out. */
    private static void clearSoftReferences() {
        Object[] memory = {};
        try {
            while (true) {
                memory = new Object[] {memory, new long[1 << 24]};
            }
        } catch (OutOfMemoryError expected) {
            // All soft references have been cleared.
        }
    }

    private static ClassLoader useInAClassLoader() throws ReflectiveOperationException {
        ClassLoader application = new ApplicationClassLoader();
        Runnable use = (Runnable) application
                .loadClass(DeployedApplication.class.getName())
                .getDeclaredConstructor()
                .newInstance();
        assertThat(use.getClass().getClassLoader()).isSameAs(application);
        use.run();
        return application;
    }
}
