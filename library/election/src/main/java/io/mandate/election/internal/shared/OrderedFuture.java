package io.mandate.election.internal.shared;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A future whose "either" stages take the result that came first. Those of the JDK look at both futures only when they
 * run. On a busy executor, they would see the failure of a term's request although its end had completed before.
 */
class OrderedFuture<T extends @Nullable Object> extends CompletableFuture<T> {
    /** If both are done already, their order is unknown, and a value counts before a failure. */
    @SuppressWarnings("unchecked") // Only runAfterEither allows another type, and it ignores the value.
    private CompletableFuture<T> first(CompletionStage<?> other) {
        CompletableFuture<?> own = toCompletableFuture();
        CompletableFuture<?> its = other.toCompletableFuture();
        return (CompletableFuture<T>) (own.state() == State.SUCCESS ? anyOf(own, its) : anyOf(its, own));
    }

    @Override
    public CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable action) {
        return first(other).thenRun(action);
    }

    @Override
    public CompletableFuture<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable action) {
        return first(other).thenRunAsync(action);
    }

    @Override
    public CompletableFuture<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable action, Executor executor) {
        return first(other).thenRunAsync(action, executor);
    }

    @Override
    public CompletableFuture<Void> acceptEither(CompletionStage<? extends T> other, Consumer<? super T> action) {
        return first(other).thenAccept(action);
    }

    @Override
    public CompletableFuture<Void> acceptEitherAsync(CompletionStage<? extends T> other, Consumer<? super T> action) {
        return first(other).thenAcceptAsync(action);
    }

    @Override
    public CompletableFuture<Void> acceptEitherAsync(
            CompletionStage<? extends T> other, Consumer<? super T> action, Executor executor) {
        return first(other).thenAcceptAsync(action, executor);
    }

    @Override
    public <U> CompletableFuture<U> applyToEither(CompletionStage<? extends T> other, Function<? super T, U> action) {
        return first(other).thenApply(action);
    }

    @Override
    public <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> action) {
        return first(other).thenApplyAsync(action);
    }

    @Override
    public <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> action, Executor executor) {
        return first(other).thenApplyAsync(action, executor);
    }
}
