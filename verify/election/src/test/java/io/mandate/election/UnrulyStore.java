package io.mandate.election;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalDelete;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.testkit.internal.tools.ForwardingStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Delegates all requests until a test makes it misbehave. Then no request takes effect, and all fail in the same way.
 */
final class UnrulyStore extends ForwardingStore {
    enum Fault {
        NONE,
        FAILS_THE_STAGE,
        THROWS_A_STORE_EXCEPTION,
        THROWS_ANYTHING,
        THROWS_AN_ERROR,
        RETURNS_NO_STAGE,
        ANSWERS_NULL
    }

    private volatile Fault fault = Fault.NONE;

    UnrulyStore(LeaseStore inner) {
        super(inner);
    }

    void misbehave(Fault next) {
        fault = next;
    }

    @SuppressWarnings("NullAway") // The fault is deliberate.
    private <A> CompletionStage<A> answer(Supplier<CompletionStage<A>> request) {
        return switch (fault) {
            case NONE -> request.get();
            case FAILS_THE_STAGE -> CompletableFuture.failedStage(new StoreException("the store is unruly"));
            case RETURNS_NO_STAGE -> null;
            case ANSWERS_NULL -> CompletableFuture.completedStage(null);
            default -> throw thrown();
        };
    }

    private RuntimeException thrown() {
        if (fault == Fault.THROWS_AN_ERROR) {
            throw new NoClassDefFoundError("com/acme/Driver");
        }
        return fault == Fault.THROWS_A_STORE_EXCEPTION
                ? new StoreException("the store is unruly")
                : new UnsupportedOperationException("the store is unruly");
    }

    @SuppressWarnings("NullAway") // As above.
    private Watch watching(Supplier<Watch> begin) {
        return switch (fault) {
            case NONE -> misbehaving(begin.get());
            case FAILS_THE_STAGE -> Watch.NONE;
            case RETURNS_NO_STAGE, ANSWERS_NULL -> null;
            default -> throw thrown();
        };
    }

    private Watch misbehaving(Watch watch) {
        return () -> {
            watch.close();
            if (fault != Fault.NONE && fault != Fault.FAILS_THE_STAGE) {
                throw thrown();
            }
        };
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return answer(() -> inner.read(key));
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        return answer(() -> inner.list(prefix, limit));
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        return answer(() -> inner.compareAndSet(key, expectedVersion, value, leaseId));
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        return answer(() -> inner.delete(key, creation));
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        return answer(() -> inner.grant(ttlMillis));
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return answer(() -> inner.renew(leaseId));
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return answer(() -> inner.revoke(leaseId));
    }

    @Override
    public CompletionStage<List<Optional<Entry>>> readAll(List<String> keys) {
        return answer(() -> inner.readAll(keys));
    }

    @Override
    public CompletionStage<List<List<Entry>>> listAll(List<String> prefixes, int limit) {
        return answer(() -> inner.listAll(prefixes, limit));
    }

    @Override
    public CompletionStage<List<CasResult>> compareAndSetAll(List<ConditionalPut> changes, long leaseId) {
        return answer(() -> inner.compareAndSetAll(changes, leaseId));
    }

    @Override
    public CompletionStage<List<Boolean>> deleteAll(List<ConditionalDelete> removals) {
        return answer(() -> inner.deleteAll(removals));
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        return watching(() -> inner.watch(prefix, changed));
    }

    @Override
    public Watch watchKeys(String prefix, Consumer<Optional<String>> changed) {
        return watching(() -> inner.watchKeys(prefix, changed));
    }
}
