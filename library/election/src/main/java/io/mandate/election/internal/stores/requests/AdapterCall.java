package io.mandate.election.internal.stores.requests;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.StoreException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls an asynchronous method of a store adapter defensively. If the adapter throws, returns null or gives an invalid
 * answer, the caller gets a failed stage instead.
 */
public final class AdapterCall {
    private AdapterCall() {}

    /**
     * Calls a method of an adapter. The stage fails as the adapter's stage does, or with the exception of the method if
     * the contract allows it. Otherwise it fails with an {@link IllegalStateException} that names the adapter's class
     * and method.
     *
     * @param isAnswer whether the stage may complete with this value
     */
    public static <A> CompletionStage<A> ask(
            Object adapter,
            String method,
            Supplier<@Nullable CompletionStage<A>> call,
            Predicate<@Nullable A> isAnswer) {
        CompletableFuture<A> checked = new CompletableFuture<>();
        try {
            CompletionStage<A> answer = call.get();
            if (answer == null) {
                checked.completeExceptionally(fault(adapter, method, "returned null and no stage", null));
            } else {
                answer.whenComplete((value, failure) -> {
                    if (failure != null) {
                        checked.completeExceptionally(Causes.unwrap(failure));
                    } else if (isAnswer.test(value)) {
                        checked.complete(value);
                    } else {
                        checked.completeExceptionally(fault(adapter, method, "answered " + describe(value), null));
                    }
                });
            }
        } catch (Throwable thrown) {
            checked.completeExceptionally(failureFor(adapter, method, thrown));
        }
        return checked;
    }

    /** As {@link #ask}, for a long operation. Cancelling the result cancels the adapter's stage, if it is a future. */
    static <A> CompletionStage<A> askCancellably(
            Object adapter,
            String method,
            Supplier<@Nullable CompletionStage<A>> call,
            Predicate<@Nullable A> isAnswer) {
        AtomicReference<@Nullable CompletionStage<A>> ofAdapter = new AtomicReference<>();
        CompletionStage<A> checked = ask(
                adapter,
                method,
                () -> {
                    ofAdapter.set(call.get());
                    return ofAdapter.get();
                },
                isAnswer);
        checked.whenComplete((value, failure) -> {
            if (failure instanceof CancellationException && ofAdapter.get() instanceof Future<?> running) {
                running.cancel(false);
            }
        });
        return checked;
    }

    private static Throwable failureFor(Object adapter, String method, Throwable thrown) {
        Throwable cause = Causes.unwrap(thrown);
        return cause instanceof StoreException || cause instanceof IllegalArgumentException
                ? cause
                : fault(adapter, method, "threw " + cause, cause);
    }

    private static String describe(@Nullable Object value) {
        return value == null ? "null" : "a result that does not match the request, or contains null";
    }

    static IllegalStateException fault(Object adapter, String method, String what, @Nullable Throwable cause) {
        return new IllegalStateException(
                adapter.getClass().getName() + "." + method + " " + what
                        + ": it has to return a stage that answers or fails; correct this adapter",
                cause);
    }
}
