package io.mandate.election.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.TermEnd;
import io.mandate.election.guard.FixedTerm;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When the stages of a request to resign learn that the term is lost. The test lets each delay of 100 ms pass. */
class TermFuturesTest {
    private final CompletableFuture<TermEnd> end = new CompletableFuture<>();
    private final Queue<Runnable> delayed = new ArrayDeque<>();
    private final TermFutures futures = new TermFutures(
            TermAccess.stateOf(FixedTerm.of(1)),
            () -> end,
            new CompletableFuture<>(),
            () -> Optional.ofNullable(end.getNow(null)),
            delayed::add);
    private final CompletableFuture<Void> request = futures.resignRequested();
    private final CompletableFuture<Void> stage = request.thenRun(() -> {});

    private void pass(int delays) {
        for (int passed = 0; passed < delays && !delayed.isEmpty(); passed++) {
            delayed.remove().run();
        }
    }

    @Test
    void aHolderThatNeverAsksForTheEndLearnsOfTheLossByItsStages() {
        end.complete(TermEnd.SUPERSEDED);
        pass(1);

        assertThat(stage).isCompletedExceptionally();
        assertThat(delayed).isEmpty();
    }

    @Test
    void aHolderThatPollsTheEndLeavesBeforeItsStagesFail() {
        assertThat(futures.ended().isDone()).isFalse();
        end.complete(TermEnd.SUPERSEDED);
        pass(299);

        assertThat(stage).isNotDone();
    }

    @Test
    void aHolderThatKeepsBothFuturesSeesTheEndAfterALongStep() {
        CompletableFuture<TermEnd> ended = futures.ended();
        end.complete(TermEnd.SUPERSEDED);
        pass(299);

        assertThat(CompletableFuture.anyOf(request, ended)).isCompletedWithValue(TermEnd.SUPERSEDED);
    }

    @Test
    void aHolderThatOnlyLogsTheEndDoesNotWaitForEver() {
        var unused = futures.ended().thenRun(() -> {});
        end.complete(TermEnd.SUPERSEDED);
        pass(300);

        assertThat(stage).isCompletedExceptionally();
        assertThat(delayed).isEmpty();
    }

    @Test
    void noStageRunsOnceTheHolderHasLeft() {
        end.complete(TermEnd.SUPERSEDED);
        futures.left();
        pass(1);
        var unused = request.isDone();

        assertThat(stage).isNotDone();
        assertThat(delayed).isEmpty();
    }
}
