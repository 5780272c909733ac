package io.mandate.election.internal.threads;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A future that detects a self-deadlock. It completes only after the application's work has returned, as the future of
 * closing an election does. If that work itself waits for it, or for a dependent stage, the call throws an
 * {@link IllegalStateException} instead of blocking for ever. Waiting through a combination such as
 * {@link CompletableFuture#allOf} is not detected.
 */
public final class FutureAfterWork<V> extends CompletableFuture<V> {
    private final Consumer<String> requireOtherThread;

    /** @param requireOtherThread throws if it is called on a thread of the work; it gets the blocking call's name */
    public FutureAfterWork(Consumer<String> requireOtherThread) {
        this.requireOtherThread = requireOtherThread;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new FutureAfterWork<>(requireOtherThread);
    }

    private void requireAnswer(String call) {
        if (!isDone()) {
            requireOtherThread.accept(call);
        }
    }

    @Override
    public V get() throws InterruptedException, ExecutionException {
        requireAnswer("get()");
        return super.get();
    }

    @Override
    public V get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        requireAnswer("get()");
        return super.get(timeout, unit);
    }

    @Override
    public V join() {
        requireAnswer("join()");
        return super.join();
    }
}
