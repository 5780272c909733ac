package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.LockHandle;
import io.mandate.election.internal.run.RunContext;
import io.mandate.spring.boot.CurrentTerm;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code pieces.forEach} on each database. */
@Tag("servers")
@Timeout(300)
class PiecesSideBySideTest {
    private static final List<Integer> CUSTOMERS =
            IntStream.range(0, 60).boxed().toList();

    @ParameterizedTest
    @EnumSource
    void piecesOverlapAndGoOnAfterAFailure(Database database) {
        try (Shop shop = new Shop(database)) {
            CyclicBarrier firstFour = new CyclicBarrier(4);
            Queue<Integer> tried = new ConcurrentLinkedQueue<>();
            Consumer<Integer> bill = customer -> {
                assertThat(CurrentTerm.get().remaining()).isPositive();
                shop.save(customer);
                if (customer < 4) {
                    assertThat(catchThrowable(() -> firstFour.await(1, TimeUnit.MINUTES)))
                            .isNull();
                }
                tried.add(customer);
                if (customer == 7) {
                    throw new IllegalStateException("no card");
                }
            };

            Throwable failure = shop.run("jpa-pieces", pieces -> pieces.forEach(CUSTOMERS, String::valueOf, 4, bill));

            assertThat(failure).hasMessageContainingAll("1 of its pieces", "'7'", "no card");
            assertThat(tried).containsExactlyInAnyOrderElementsOf(CUSTOMERS);
            assertThat(shop.billed()).hasSize(59).doesNotHaveDuplicates().doesNotContain(7);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void eachPieceCommitsOnceThroughCrashesAndFreezes(Database database) {
        try (Shop shop = new Shop(database)) {
            shop.verify(
                    "jdbc-pieces",
                    pieces ->
                            pieces.forEach(List.of(1, 2, 3), String::valueOf, 3, each -> shop.insert(shop.jdbc, each)),
                    1,
                    2,
                    3);
        }
    }

    @Test
    void piecesUnderALockRunOneByOne() throws InterruptedException {
        try (Shop shop = new Shop(Database.H2);
                InMemoryStore store = SimulatedStore.inMemory();
                DistributedLock lock = Election.on(store).name("stock").lock();
                LockHandle held = lock.tryAcquire().orElseThrow()) {
            Set<Thread> threads = ConcurrentHashMap.newKeySet();
            Throwable failure = shop.run("jdbc-pieces", pieces -> {
                try (var _ = RunContext.current().in(held.term()).enter()) {
                    pieces.forEach(CUSTOMERS, String::valueOf, 4, _ -> threads.add(Thread.currentThread()));
                }
            });

            assertThat(failure).isNull();
            assertThat(threads).hasSize(1);
        }
    }

    @Test
    void piecesOfATenantThatOtherThreadsLackStayWithIt() {
        try (Shop shop = new Shop(Database.H2)) {
            Throwable failure = shop.run(
                    "tenants-pieces",
                    pieces -> shop.asTenant(() ->
                            pieces.forEach(CUSTOMERS, String::valueOf, 4, each -> shop.insert(shop.routed, each))));

            assertThat(failure).isNull();
            assertThat(shop.billedByTenant()).containsExactlyInAnyOrderElementsOf(CUSTOMERS);
            assertThat(shop.billed()).isEmpty();
        }
    }
}
