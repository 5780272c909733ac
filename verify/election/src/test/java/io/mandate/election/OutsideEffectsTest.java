package io.mandate.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.Pieces;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.StoppedTerm;
import io.mandate.testkit.job.CheckedJob;
import io.mandate.testkit.job.JobCheck;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pieces whose work runs in no transaction. */
@Tag("integration")
class OutsideEffectsTest {
    private static final List<String> TENANTS = List.of("ada", "bob");

    private final JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");
    private final JobCheck check = new JobCheck();
    private final List<String> effects = new CopyOnWriteArrayList<>();

    @AutoClose
    private final LoggedLines log = LoggedLines.of(Pieces.class);

    private static Run attempt(int number, long slot) {
        return new Run(StoppedTerm.of("shop", "a", number), "bill", Instant.ofEpochSecond(slot), number, false);
    }

    @Test
    void aChargeHasOneKeyAndIsRepeatedOnlyIfItWasUnderWay() {
        AtomicInteger repeated = new AtomicInteger();
        RunWork job = JdbcJob.guardedPartitioned(
                "bill",
                check.observe(pool),
                (partition, pieces, slot) -> TENANTS.stream()
                        .filter(partition::owns)
                        .forEach(tenant -> pieces.atLeastOnce(tenant, effects::add)));

        check.verify(CheckedJob.of(job).partitions(2), effects::clear, () -> {
            assertThat(Set.copyOf(effects)).hasSize(2);
            assertThat(effects).hasSizeBetween(2, 3);
            repeated.addAndGet(effects.size() - 2);
        });

        assertThat(repeated).hasPositiveValue();
    }

    @Test
    void aMailIsNeverSentTwiceAndEachLostOneIsNamed() {
        AtomicInteger lost = new AtomicInteger();
        AtomicInteger namedBefore = new AtomicInteger();
        RunWork job = JdbcJob.guardedInPieces(
                "bill",
                check.observe(pool),
                (pieces, slot) -> TENANTS.forEach(tenant -> pieces.atMostOnce(tenant, key -> effects.add(tenant))));

        check.verify(job, effects::clear, () -> {
            assertThat(effects).doesNotHaveDuplicates().hasSizeBetween(1, 2);
            List<String> lines = log.of("piece-may-be-lost");
            String named = String.join("\n", lines.subList(namedBefore.getAndSet(lines.size()), lines.size()));
            assertThat(TENANTS).allMatch(tenant -> effects.contains(tenant) || named.contains("piece=" + tenant));
            lost.addAndGet(2 - effects.size());
        });

        assertThat(lost).hasValue(2);
    }

    @Test
    void workHoldsNoConnectionAndAFailedChargeIsRepeatedButNoFailedMail() throws Exception {
        RunWork job = JdbcJob.guardedInPieces("bill", pool, (pieces, slot) -> {
            try {
                pieces.atMostOnce("mail", key -> fail("mail"));
            } catch (RuntimeException failure) {
                assertThat(failure).hasMessageContaining("no route");
            }
            pieces.atLeastOnce("charge", this::fail);
        });

        assertThatThrownBy(() -> job.run(attempt(1, 0))).hasMessageContaining("no route");
        job.run(attempt(2, 0));
        job.run(attempt(3, 0));
        job.run(attempt(4, 1));

        assertThat(effects).hasSize(5);
        assertThat(effects.subList(0, 4)).containsExactly("mail", effects.get(1), effects.get(1), "mail");
        assertThat(effects.get(4)).as("the key of another slot").isNotEqualTo(effects.get(1));
        assertThat(log.all()).singleElement().asString().contains("piece-not-repeated", "piece=mail");
    }

    /** The first two effects fail. */
    private void fail(String effect) throws IOException {
        assertThat(pool.getActiveConnections()).isZero();
        effects.add(effect);
        if (effects.size() <= 2) {
            throw new IOException("no route");
        }
    }

    @Test
    void aPartitionMovesBetweenTwoPiecesToAnInstanceThatJoins() throws Exception {
        Set<String> instances = ConcurrentHashMap.newKeySet();
        CountDownLatch hasMoved = new CountDownLatch(1);
        CountDownLatch finished = new CountDownLatch(2);
        try (InMemoryStore store = SimulatedStore.inMemory();
                ElectionRuntime runtime = ElectionRuntime.create()) {
            for (String instance : List.of("a", "b")) {
                Election election = Election.on(store)
                        .runtime(runtime)
                        .name("shop")
                        .candidate(instance)
                        .join();
                Schedule never = Schedule.fixedRate(Duration.ofDays(3_000));
                JdbcJob.startPartitioned(election, "bill", never, 2, pool, (partition, pieces, slot) -> {
                    instances.add(instance + partition.index());
                    if (instance.equals("b")) {
                        hasMoved.countDown();
                    }
                    for (int piece = 0; hasMoved.getCount() > 0; piece++) {
                        pieces.atLeastOnce("piece-" + piece, key -> hasMoved.await(20, TimeUnit.MILLISECONDS));
                    }
                    finished.countDown();
                });
                if (instance.equals("a")) {
                    eventually(
                            "the job exists",
                            () -> election.jobs().listWithPartitions().get().values().stream()
                                    .anyMatch(all -> all.size() == 2));
                    election.jobs().runNow("bill").get();
                    eventually("both partitions run", () -> instances.size() == 2);
                }
            }
            eventually("the slot is done", () -> finished.getCount() == 0);
            assertThat(instances).hasSize(3);
        }
    }
}
