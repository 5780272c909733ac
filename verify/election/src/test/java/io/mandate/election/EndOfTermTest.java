package io.mandate.election;

import static io.mandate.testkit.Eventually.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.TermAccess;
import io.mandate.election.spi.TermText;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a term ends without a request to resign, {@code ended()} completes first, and then the request fails. */
@Tag("integration")
@Timeout(120)
class EndOfTermTest {
    private static final Executor THREADS = task -> Thread.ofPlatform().daemon().start(task);

    @AutoClose
    private final InMemoryStore store = SimulatedStore.inMemory();

    private final AtomicReference<Executor> executor = new AtomicReference<>(THREADS);
    private final List<String> seen = new CopyOnWriteArrayList<>();

    private Election join() {
        return Election.on(store.connect())
                .name("reports")
                .executor(task -> requireNonNull(executor.get()).execute(task))
                .shutdownHook(false)
                .join();
    }

    private static void lose(Term term) {
        TermAccess.stateOf(term).superseded();
    }

    private void watch(Term term) {
        var _ = term.resignRequested().whenComplete((none, failure) -> seen.add(outcome(failure)));
        var _ = term.ended().thenAccept(why -> seen.add(why.name()));
    }

    private static String outcome(Throwable failure) {
        return failure == null
                ? "requested"
                : requireNonNull(failure.getCause()).getClass().getSimpleName();
    }

    /** In virtual time, no stage is slow, so the order of the stages is exact. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStagesOfTheEndRunBeforeThoseOfTheRequest(boolean isReleased) {
        try (VirtualFleet fleet = new VirtualFleet()) {
            Leadership leadership = fleet.soon(fleet.join("a").lead());
            Term term = leadership.term();
            watch(term);
            CompletableFuture<Object> either = CompletableFuture.anyOf(term.resignRequested(), term.ended());
            CompletableFuture<Void> kept = term.resignRequested();
            term.ended().cancel(false);
            term.resignRequested().cancel(false);

            if (isReleased) {
                fleet.soon(leadership.release());
            } else {
                lose(term);
            }
            fleet.time.runFor(Duration.ofSeconds(1));

            TermEnd why = isReleased ? TermEnd.RESIGNED : TermEnd.SUPERSEDED;
            assertThat(seen).containsExactly(why.name(), "CancellationException");
            assertThat(either).isCompletedWithValue(why);
            assertThatThrownBy(() -> kept.getNow(null))
                    .hasCauseInstanceOf(CancellationException.class)
                    .hasRootCauseInstanceOf(TermEndedException.class);
            // Kotlin's await looks at a future in this way.
            assertThat(term.resignRequested().toCompletableFuture().isDone()).isTrue();
            fleet.soon(leadership.release());
        }
    }

    @Test
    void aRequestThatCameBeforeTheLossStaysARequest() {
        try (VirtualFleet fleet = new VirtualFleet()) {
            Election election = fleet.join("a");
            Leadership leadership = fleet.soon(election.lead());
            watch(leadership.term());

            var _ = election.resign();
            fleet.time.runFor(Duration.ofSeconds(1));
            lose(leadership.term());
            fleet.soon(leadership.release());

            assertThat(seen).containsExactly("requested", "SUPERSEDED");
        }
    }

    @Test
    void aPassedTermHasTheSameOrder() {
        try (Election election = join();
                Leadership leadership = election.lead().join()) {
            Term passed = TermText.parse(TermText.of(leadership.term()));
            CompletableFuture<TermEnd> ended = passed.ended();
            CompletableFuture<Boolean> hadEnded = passed.resignRequested().handle((none, failure) -> ended.isDone());

            lose(passed);

            eventually("the stage runs", hadEnded::isDone);
            assertThat(hadEnded).isCompletedWithValue(true);
        }
    }

    @Test
    void aStageOfTheEndMayWaitForAServiceThatWaitsForTheRequest() {
        try (Election election = join();
                Leadership leadership = election.lead().join()) {
            Term term = leadership.term();
            CompletableFuture<Boolean> service = term.resignRequested().handle((none, failure) -> true);
            CompletableFuture<Boolean> stopped = term.ended().thenApply(why -> service.join());

            lose(term);

            eventually("the service is stopped", stopped::isDone);
        }
    }

    @Test
    void theRequestFailsAlthoughTheElectionIsClosedDuringSuchAStage() {
        CompletableFuture<Boolean> stopped;
        try (Election election = join();
                Leadership leadership = election.lead().join()) {
            Term term = leadership.term();
            CompletableFuture<Boolean> service = term.resignRequested().handle((none, failure) -> true);
            stopped = term.ended().thenApply(why -> service.join());
            lose(term);
        }

        eventually("the service is stopped", stopped::isDone);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStageOnEitherFutureRunsHoweverLateItsExecutorOrAnotherStageIs(boolean isPassed) {
        Queue<Runnable> busy = new ConcurrentLinkedQueue<>();
        CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
        try (Election election = join();
                Leadership leadership = election.lead().join()) {
            Term term = isPassed ? TermText.parse(TermText.of(leadership.term())) : leadership.term();
            CompletableFuture<TermEnd> kept = term.ended();
            List<CompletableFuture<?>> stops = new ArrayList<>(List.of(
                    CompletableFuture.anyOf(term.resignRequested(), kept),
                    term.resignRequested().runAfterEither(term.ended(), () -> {}),
                    term.ended().runAfterEither(term.resignRequested(), () -> {}),
                    term.resignRequested().runAfterEitherAsync(term.ended(), () -> {}, busy::add),
                    term.resignRequested().acceptEitherAsync(term.ended().thenRun(() -> {}), _ -> {}, busy::add)));
            var _ = kept.thenRun(mayReturn::join);
            var _ = term.ended().thenRunAsync(() -> {}, _ -> mayReturn.join());
            var _ = term.ended().thenRun(mayReturn::join);

            lose(term);

            eventually("the request fails", () -> term.resignRequested().isDone());
            mayReturn.complete(true);
            stops.add(term.resignRequested().runAfterEither(term.ended(), () -> {}));
            eventually("each stage is done", () -> {
                Optional.ofNullable(busy.poll()).ifPresent(Runnable::run);
                return stops.stream().allMatch(CompletableFuture::isDone);
            });
            assertThat(stops).noneMatch(CompletableFuture::isCompletedExceptionally);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStageOfTheRequestMayWaitForAnotherServiceThatAwaitsIt(boolean isLost) {
        try (Election election = join();
                Leadership leadership = election.lead().join()) {
            Term term = leadership.term();
            CompletableFuture<Boolean> service = term.resignRequested().handle((none, failure) -> true);
            List<CompletableFuture<?>> stops = List.of(
                    term.resignRequested().handle((none, failure) -> service.join()),
                    term.resignRequested().runAfterEither(term.ended(), service::join));

            if (isLost) {
                lose(term);
            } else {
                var _ = election.resign();
            }

            eventually("the service is stopped", () -> stops.stream().allMatch(CompletableFuture::isDone));
        }
    }

    /** If the failure came first, the interruption would hit the work's clean-up. */
    @Test
    void workThatWaitsForTheRequestIsInterrupted() {
        try (Election election = join()) {
            election.runInEveryTerm(term -> {
                if (seen.size() < 50) {
                    THREADS.execute(() -> lose(term));
                    try {
                        term.resignRequested().get();
                    } catch (Exception over) {
                        seen.add(over.getClass().getSimpleName());
                    }
                }
            });

            eventually("fifty terms are lost", () -> seen.size() == 50);
            assertThat(seen).containsOnly("InterruptedException");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExecutorThatBlocksOrThrowsAnErrorKeepsNoFutureOpen(boolean blocks) {
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        try (Election election = join();
                Leadership leadership = election.lead().join()) {
            Term term = leadership.term();
            CompletableFuture<TermEnd> ended = term.ended();
            CompletableFuture<Boolean> hadEnded = term.resignRequested().handle((none, failure) -> ended.isDone());
            executor.set(task -> {
                if (!blocks) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                unblocked.join();
                THREADS.execute(task);
            });

            try {
                THREADS.execute(() -> lose(term));
                eventually("the term's end is shown", ended::isDone);
                eventually("the request fails", hadEnded::isDone);
                assertThat(hadEnded).isCompletedWithValue(true);
            } finally {
                executor.set(THREADS);
                unblocked.complete(true);
            }
        }
    }
}
