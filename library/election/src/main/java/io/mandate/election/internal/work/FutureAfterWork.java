package io.mandate.election.internal.work;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A future that completes only when certain work has returned. Waiting for it, or for a stage that depends on it, fails
 * on a thread of that work with an {@link IllegalStateException}. Futures that combine several, as
 * {@link CompletableFuture#allOf} does, do not fail.
 */
public final class FutureAfterWork<V> extends CompletableFuture<V> {
    private final Consumer<String> requireOtherThread;

    /** @param requireOtherThread fails on a thread of the work; gets the name of the waiting call */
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
