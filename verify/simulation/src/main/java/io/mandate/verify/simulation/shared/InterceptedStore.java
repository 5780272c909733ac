package io.mandate.verify.simulation.shared;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalDelete;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Watch;
import io.mandate.testkit.internal.tools.ForwardingStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Passes every request to another store through one method. A batch stays one request. */
public abstract class InterceptedStore extends ForwardingStore {
    public enum Operation {
        READ,
        WRITE,
        GRANT,
        RENEW,
        REVOKE
    }

    /**
     * Describes an intercepted request.
     *
     * @param key the first key or prefix; empty if the request is about a lease
     * @param keys how many there are in the batch; 1 if it is none
     */
    public record Request(Operation operation, String key, int keys) {}

    public InterceptedStore(LeaseStore inner) {
        super(inner);
    }

    /**
     * Handles a request on its way to the other store.
     *
     * @param send passes the request on
     */
    protected abstract <A> CompletionStage<A> intercept(Request request, Supplier<CompletionStage<A>> send);

    private static Request batch(Operation operation, List<String> keys) {
        return new Request(operation, keys.isEmpty() ? "" : keys.getFirst(), keys.size());
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return intercept(new Request(Operation.READ, key, 1), () -> inner.read(key));
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        return intercept(new Request(Operation.READ, prefix, 1), () -> inner.list(prefix, limit));
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        return intercept(
                new Request(Operation.WRITE, key, 1), () -> inner.compareAndSet(key, expectedVersion, value, leaseId));
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        return intercept(new Request(Operation.WRITE, key, 1), () -> inner.delete(key, creation));
    }

    @Override
    public CompletionStage<List<Optional<Entry>>> readAll(List<String> keys) {
        return intercept(batch(Operation.READ, keys), () -> inner.readAll(keys));
    }

    @Override
    public CompletionStage<List<List<Entry>>> listAll(List<String> prefixes, int limit) {
        return intercept(batch(Operation.READ, prefixes), () -> inner.listAll(prefixes, limit));
    }

    @Override
    public CompletionStage<List<CasResult>> compareAndSetAll(List<ConditionalPut> changes, long leaseId) {
        List<String> keys = changes.stream().map(ConditionalPut::key).toList();
        return intercept(batch(Operation.WRITE, keys), () -> inner.compareAndSetAll(changes, leaseId));
    }

    @Override
    public CompletionStage<List<Boolean>> deleteAll(List<ConditionalDelete> removals) {
        List<String> keys = removals.stream().map(ConditionalDelete::key).toList();
        return intercept(batch(Operation.WRITE, keys), () -> inner.deleteAll(removals));
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        return intercept(new Request(Operation.GRANT, "", 1), () -> inner.grant(ttlMillis));
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return intercept(new Request(Operation.RENEW, "", 1), () -> inner.renew(leaseId));
    }

    @Override
    public CompletionStage<Optional<Long>> renewStandby(long leaseId) {
        return intercept(new Request(Operation.RENEW, "", 1), () -> inner.renewStandby(leaseId));
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return intercept(new Request(Operation.REVOKE, "", 1), () -> inner.revoke(leaseId));
    }

    @Override
    public Watch watchKeys(String prefix, Consumer<Optional<String>> changed) {
        return inner.watchKeys(prefix, changed);
    }
}
