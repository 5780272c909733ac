package io.mandate.testkit.internal.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.Term;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.FailoverConformance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Extends {@link FailoverConformance} with a test in which the leaders of 20 elections resign while the store's own
 * leader is killed. The test checks that every election gets a new leader with a larger token.
 *
 * <p>The test is tagged {@code long}, because each round takes several seconds. The system property {@value #ROUNDS}
 * sets the number of rounds, which is 3 by default. For each round and for all rounds together, the test prints a
 * Markdown table row with the median and the worst time from the kill to the elections' next leaders.
 */
public abstract class ElectionFailoverConformance extends FailoverConformance {
    private static final String ROUNDS = "failover.rounds";
    private static final int ROUNDS_DEFAULT = 3;
    private static final int ELECTIONS = 20;
    private static final int CONNECTIONS = 2;
    private static final Duration TTL = Duration.ofSeconds(5);

    /** The leaders, one for each election, that will be asked to resign together. */
    private static final class Generation {
        final CountDownLatch end = new CountDownLatch(1);
        final Map<String, Leader> leaders = new ConcurrentHashMap<>();
    }

    /** The first leader of an election within a generation. */
    private record Leader(long token, long sinceNanos) {}

    private final Set<String> terms = ConcurrentHashMap.newKeySet();
    private final Queue<String> repeated = new ConcurrentLinkedQueue<>();
    private volatile Generation generation = new Generation();

    /**
     * Kills the server that leads the store, as {@code kill -9} does. If the store does not fail over by itself, this
     * method must also promote another server.
     */
    protected abstract void killLeader() throws Exception;

    /**
     * Restarts the killed server after another server has become the leader. Must not return until the restarted server
     * is able to take over in the next failover.
     */
    protected abstract void restartKilled() throws Exception;

    @Override
    protected final void failOver() throws Exception {
        killLeader();
        restartKilled();
    }

    @Test
    @Tag("long")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void electionsGoOnThroughFailoversAndRepeatNoToken() throws Exception {
        failOverUnderElections(Integer.getInteger(ROUNDS, rounds()));
    }

    /** Returns the number of rounds in the long test if the system property is not set; 3 by default. */
    protected int rounds() {
        return ROUNDS_DEFAULT;
    }

    /** Runs the given number of rounds of the long test. Call this method from a shorter test of your own. */
    protected final void failOverUnderElections(int rounds) throws Exception {
        String prefix =
                "failover/" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "/";
        List<LeaseStore> stores = new ArrayList<>();
        List<Election> candidates = new ArrayList<>();
        try {
            for (int i = 0; i < CONNECTIONS; i++) {
                stores.add(connect());
            }
            for (int i = 0; i < ELECTIONS * CONNECTIONS; i++) {
                candidates.add(Election.on(stores.get(i % CONNECTIONS))
                        .name(prefix + i / CONNECTIONS)
                        .ttl(TTL)
                        .join());
            }
            candidates.forEach(this::campaign);
            Map<String, Leader> last = awaitLeaders();
            List<Long> all = new ArrayList<>();
            for (int round = 1; round <= rounds; round++) {
                resign();
                long killNanos = System.nanoTime();
                killLeader();
                // Resign again, to end the terms that began before the store's leader was dead.
                resign();
                Map<String, Leader> next = awaitLeaders();
                List<Long> takeOvers = next.values().stream()
                        .map(leader -> leader.sinceNanos() - killNanos)
                        .toList();
                report("round " + round, takeOvers);
                all.addAll(takeOvers);
                assertGrown(last, next);
                last = next;
                restartKilled();
            }
            assertThat(repeated).as("terms with the token of an earlier one").isEmpty();
            report(rounds + " rounds, " + terms.size() + " terms", all);
        } finally {
            CompletableFuture<Void> closed = CompletableFuture.allOf(
                    candidates.stream().map(Election::closeAsync).toArray(CompletableFuture<?>[]::new));
            // Let the leaders' work return. Otherwise closing would wait for each leader until its drain timeout.
            generation.end.countDown();
            closed.join();
            stores.forEach(LeaseStore::close);
        }
    }

    private void campaign(Election candidate) {
        candidate.runWhileLeadingAsync(this::lead).thenRun(() -> campaign(candidate));
    }

    private void lead(Term term) throws InterruptedException {
        Generation present = generation;
        if (!terms.add(term.election() + " " + term.token())) {
            repeated.add(term.toString());
        }
        present.leaders.putIfAbsent(term.election(), new Leader(term.token(), System.nanoTime()));
        present.end.await();
    }

    /** Asks all leaders to resign. */
    private void resign() {
        Generation ended = generation;
        generation = new Generation();
        ended.end.countDown();
    }

    /** Waits until each election has a leader that has not been asked to resign. */
    private Map<String, Leader> awaitLeaders() {
        return Eventually.eventually(
                ELECTIONS + " elections have leaders",
                patience(),
                () -> Map.copyOf(generation.leaders),
                leaders -> leaders.size() == ELECTIONS);
    }

    private static void assertGrown(Map<String, Leader> last, Map<String, Leader> next) {
        assertThat(next)
                .allSatisfy((election, leader) -> assertThat(last)
                        .extractingByKey(election)
                        .extracting(Leader::token)
                        .as("the token before %d in %s", leader.token(), election)
                        .matches(token -> token < leader.token()));
    }

    private void report(String what, List<Long> takeOversNanos) {
        List<Long> sorted = takeOversNanos.stream().sorted().toList();
        System.out.printf(
                "| %s | %s | median %,d ms | worst %,d ms |%n",
                getClass().getSimpleName(),
                what,
                TimeUnit.NANOSECONDS.toMillis(sorted.get(sorted.size() / 2)),
                TimeUnit.NANOSECONDS.toMillis(sorted.getLast()));
    }
}
