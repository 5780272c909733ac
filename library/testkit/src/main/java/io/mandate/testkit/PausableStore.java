package io.mandate.testkit;

import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A connection to a store that a test can pause. While the connection is paused, no request reaches the store, and no
 * response or watch notification arrives. A candidate's lease then expires while its work continues, as it would after
 * a long garbage collection, a SIGSTOP or a network partition.
 *
 * <p>The candidate's clocks keep running, so its {@link io.mandate.election.Term} ends at its deadline. Only a guard
 * stops work that does not check its term. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class PausableStore implements LeaseStore {
    /** The limit of requests, answers and notifications that wait for the end of a pause. */
    private static final int WAITING_MAX = 100_000;

    private final LeaseStore inner;
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean paused;

    /**
     * Wraps a store, initially not paused. Closing this object also closes {@code inner}.
     *
     * @param inner the store that receives the requests
     */
    public PausableStore(LeaseStore inner) {
        this.inner = CheckedStore.of(inner);
    }

    /** Pauses the connection. Has no effect if the connection is already paused. */
    public void pause() {
        synchronized (waiting) {
            paused = true;
        }
    }

    /**
     * Ends the pause, and delivers all held requests, responses and notifications in order. Has no effect if the
     * connection is not paused.
     */
    public void resume() {
        List<Runnable> late;
        synchronized (waiting) {
            paused = false;
            late = List.copyOf(waiting);
            waiting.clear();
        }
        late.forEach(Runnable::run);
    }

    /** Runs a task now or after the pause, never under the lock. */
    private void pass(Runnable action) {
        synchronized (waiting) {
            if (paused) {
                if (waiting.size() >= WAITING_MAX) {
                    throw new IllegalStateException(
                            WAITING_MAX + " requests and answers wait for a paused store to resume: resume it");
                }
                waiting.add(action);
                return;
            }
        }
        action.run();
    }

    private <A> CompletionStage<A> ask(Supplier<CompletionStage<A>> request) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        pass(() -> begin(request, answer));
        return answer;
    }

    private <A> void begin(Supplier<CompletionStage<A>> request, CompletableFuture<A> answer) {
        request.get()
                .whenComplete((value, failure) -> pass(() -> {
                    if (failure == null) {
                        answer.complete(value);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                }));
    }

    @Override
    public StoreGuarantees guarantees() {
        return inner.guarantees();
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return ask(() -> inner.read(key));
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        return ask(() -> inner.list(prefix, limit));
    }

    @Override
    public CompletionStage<List<Entry>> scan(List<String> prefixes) {
        return ask(() -> inner.scan(prefixes));
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        return ask(() -> inner.compareAndSet(key, expectedVersion, value, leaseId));
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        return ask(() -> inner.delete(key, creation));
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        return ask(() -> inner.grant(ttlMillis));
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return ask(() -> inner.renew(leaseId));
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return ask(() -> inner.revoke(leaseId));
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        return inner.watch(prefix, () -> pass(changed));
    }

    @Override
    public boolean isClosed() {
        return inner.isClosed();
    }

    /** Closes the wrapped store and ends any pause, so that pending requests fail. */
    @Override
    public void close() {
        inner.close();
        resume();
    }
}
