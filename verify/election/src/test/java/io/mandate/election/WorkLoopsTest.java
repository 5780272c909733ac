package io.mandate.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.elections.candidate.Candidate;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.PausableStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The ways in which the manual and the examples write a leader's work, each with a catch that swallows everything. */
@Tag("integration")
@Timeout(120)
class WorkLoopsTest {
    private static final Duration TTL = Duration.ofMillis(500);

    @AutoClose
    private final InMemoryStore server = SimulatedStore.inMemory();

    private final PausableStore store = new PausableStore(server.connect());

    /** The terms whose work has begun and not ended. */
    private final Set<Term> working = ConcurrentHashMap.newKeySet();

    private interface Form {
        AutoCloseable start(WorkLoopsTest test);
    }

    static Stream<Named<Form>> forms() {
        return Stream.of(
                Named.of("runInEveryTerm", test -> test.inEveryTerm(term -> test.loop(term, term::resignRequested))),
                Named.of(
                        "a future that is kept",
                        test -> test.inEveryTerm(term -> {
                            CompletableFuture<Void> request =
                                    term.resignRequested().toCompletableFuture();
                            test.loop(term, () -> request);
                        })),
                Named.of(
                        "Kotlin's await",
                        test -> test.inEveryTerm(term ->
                                test.loop(term, () -> term.resignRequested().toCompletableFuture()))),
                Named.of("runWhileLeading", test -> {
                    Election election = test.join();
                    var _ = election.runWhileLeadingAsync(term -> test.loop(term, term::resignRequested));
                    return election;
                }),
                Named.of(
                        "a partition",
                        test -> PartitionedWorkload.of(test.store, "orders", 1)
                                .member("only")
                                .ttl(TTL)
                                .join(partition -> test.loop(partition.term(), partition::drainRequested))));
    }

    private Election join() {
        return Election.on(store).name("reports").ttl(TTL).shutdownHook(false).join();
    }

    private Election inEveryTerm(TermAction work) {
        Election election = join();
        election.runInEveryTerm(work);
        return election;
    }

    /** Each step waits for the request for a moment, and then cancels its wait, as Kotlin's timeouts do. */
    private void loop(Term term, Supplier<CompletableFuture<Void>> request) {
        working.add(term);
        while (!request.get().isDone()) {
            CompletableFuture<Void> pause = term.resignRequested();
            try {
                term.requireValid(Duration.ZERO);
                pause.get(5, TimeUnit.MILLISECONDS);
            } catch (Exception swallowed) {
                pause.cancel(false);
            }
        }
        working.remove(term);
    }

    @ParameterizedTest
    @MethodSource("forms")
    void theWorkLeadsAgainAfterEachOutage(Form form) throws Exception {
        AutoCloseable work = form.start(this);
        try {
            for (int outage = 0; outage < 3; outage++) {
                awaitWork();
                store.pause();
                eventually("the loop ends", working::isEmpty);
                store.resume();
            }
            awaitWork();
        } finally {
            store.resume();
            work.close();
        }
        assertThat(working).isEmpty();
    }

    private void awaitWork() {
        eventually(
                "a leader works",
                () -> working.stream().anyMatch(term -> !term.remaining().isZero()));
    }

    @Test
    void aTaskThatIsOnlyAStageOfTheRequestEndsAtALoss() {
        AtomicInteger begun = new AtomicInteger();
        AtomicInteger drained = new AtomicInteger();
        try (PartitionMembership member = PartitionedWorkload.of(store, "orders", 1)
                .member("only")
                .ttl(TTL)
                .joinAsync(partition -> {
                    working.add(partition.term());
                    begun.incrementAndGet();
                    return partition
                            .drainRequested()
                            .thenRun(drained::incrementAndGet)
                            .whenComplete((none, failure) -> working.remove(partition.term()));
                })) {
            awaitWork();
            store.pause();
            eventually("the task ends", working::isEmpty);
            assertThat(drained).hasValue(0);
            store.resume();
            eventually(
                    "the task begins again",
                    () -> begun.get() > 1 && member.owned().size() == 1);
        }
    }

    @Test
    void workThatFindsNoThreadIsLoggedAndShown() {
        ExecutorService two = Executors.newFixedThreadPool(2);
        try (LoggedLines ofMember = LoggedLines.of(PartitionMembership.class);
                LoggedLines ofElection = LoggedLines.of(Candidate.class);
                PartitionMembership member = PartitionedWorkload.of(store, "orders", 5)
                        .member("only")
                        .executor(two)
                        .join(partition -> partition.drainRequested().get())) {
            eventually("the threads are taken", () -> member.owned().size() == 2);
            Election election = Election.on(store)
                    .name("reports")
                    .executor(two)
                    .shutdownHook(false)
                    .join();
            election.runInEveryTerm(term -> {});

            await(ofElection, "work-not-begun election=reports");
            await(ofMember, "work-not-begun workload=orders partitions=3");
            eventually(
                    "the state shows it",
                    () -> PartitionedWorkload.admin(store, "orders")
                            .state()
                            .join()
                            .members()
                            .get(0)
                            .labels(),
                    Map.of("work-not-begun", "3")::equals);
            var _ = election.closeAsync();
        } finally {
            two.shutdown();
        }
    }

    @Test
    void aCandidateSaysForWhomItWaits() throws ClassNotFoundException {
        try (LoggedLines lines = LoggedLines.of(Class.forName(Candidate.class.getName() + "Requests"));
                Election first =
                        Election.on(store).name("reports").candidate("first").join();
                Leadership leadership = first.lead().join();
                Election second =
                        Election.on(store).name("reports").candidate("second").join()) {
            var _ = second.lead();

            await(
                    lines,
                    "candidate-waits election=reports candidate=second leader="
                            + leadership.term().candidate());
        }
    }

    private static void await(LoggedLines lines, String start) {
        eventually(start, lines::all, all -> all.stream().anyMatch(line -> line.startsWith(start)));
    }
}
