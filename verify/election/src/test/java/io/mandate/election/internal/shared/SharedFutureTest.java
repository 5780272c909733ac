package io.mandate.election.internal.shared;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SharedFutureTest {
    private final CompletableFuture<String> source = new CompletableFuture<>();
    private final SharedFuture<String> shared = new SharedFuture<>(source);

    static Stream<Named<Consumer<CompletableFuture<String>>>> turnsOfALoop() {
        return Stream.of(
                Named.of("nothing", view -> {}),
                Named.of("isDone", CompletableFuture::isDone),
                Named.of("complete", view -> view.complete("own")),
                Named.of("a timeout", view -> view.completeExceptionally(new TimeoutException())),
                Named.of("Kotlin's cancelled await", view -> {
                    var _ = view.toCompletableFuture().handle((value, failure) -> value);
                    view.cancel(false);
                }),
                Named.of("either", view -> {
                    CompletableFuture<String> other = new CompletableFuture<>();
                    var _ = other.applyToEither(view, String::trim);
                    other.complete("first");
                }),
                Named.of("anyOf", view -> {
                    CompletableFuture<String> other = new CompletableFuture<>();
                    var _ = CompletableFuture.anyOf(view, other);
                    other.complete("first");
                }));
    }

    @ParameterizedTest
    @MethodSource("turnsOfALoop")
    void aLoopNeitherLeaksNorChangesWhatOthersSee(Consumer<CompletableFuture<String>> turn) {
        IntStream.range(0, 100).forEach(first -> shared.view());
        CompletableFuture<String> stage = shared.view().thenApply(String::trim);
        CompletableFuture<Void> combined = CompletableFuture.allOf(shared.view());
        CompletableFuture<String> kept = shared.view();
        List<WeakReference<?>> samples = new ArrayList<>();

        for (int asked = 0; asked < 100_000; asked++) {
            CompletableFuture<String> view = shared.view();
            turn.accept(view);
            if (asked % 10_000 == 9_999) {
                samples.add(new WeakReference<>(view));
            }
        }

        eventually("all views but the latest are collected", () -> {
            System.gc();
            return samples.stream().filter(sample -> !sample.refersTo(null)).count() <= 1;
        });
        CompletableFuture<Void> combinedLate = CompletableFuture.allOf(kept);
        assertThat(List.of(stage, combined, kept)).noneMatch(CompletableFuture::isDone);
        source.complete("done");
        assertThat(List.of(stage, combined, combinedLate)).allMatch(CompletableFuture::isDone);
        assertThat(kept).isCompletedWithValue("done");
    }

    @Test
    void aStageSeesTheOtherViewsComplete() {
        CompletableFuture<String> other = shared.view();
        var _ = other.thenRun(() -> {});
        CompletableFuture<Boolean> seen = shared.view().thenApply(value -> other.isDone());

        source.complete("done");

        assertThat(seen).isCompletedWithValue(true);
    }

    @Test
    void anInterruptionGoesBeforeAFailure() {
        CompletableFuture<String> view = shared.view();
        source.completeExceptionally(new IllegalStateException("lost"));

        Thread.currentThread().interrupt();

        assertThatThrownBy(view::get).isInstanceOf(InterruptedException.class);
        assertThatThrownBy(view::get).hasCauseInstanceOf(IllegalStateException.class);
    }
}
