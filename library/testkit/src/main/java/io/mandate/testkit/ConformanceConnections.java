package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * The base class of the tests in {@link StoreConformance}. It gives each test two connections to the store and a unique
 * key prefix, and removes the test's keys and leases afterwards.
 */
abstract class ConformanceConnections {
    /**
     * The shortest TTL that tests use. A shorter lease could expire in a pause of a busy machine, and the test would
     * prove nothing.
     */
    private static final long TTL_MILLIS_MIN = 500;

    private static final long LONG_TTL_MILLIS = 120_000;
    private static final long TIMEOUT_MILLIS_MIN = 30_000;
    private static final long TIMEOUT_LATENCIES = 1_000;
    private static final long TTL_LATENCIES = 20;

    final String prefix =
            "conformance/" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "/";
    private final List<LeaseStore> connections = new ArrayList<>();
    private Leftovers leftovers = new Leftovers();
    private long latencyMillis;

    /** The first of two connections to the store under test, which are opened before each test. */
    @SuppressWarnings("NullAway.Init") // JUnit calls connectTwice() first.
    LeaseStore store;

    @SuppressWarnings("NullAway.Init") // As above.
    LeaseStore other;

    /** See {@link StoreConformance#connect}. */
    protected abstract LeaseStore connect() throws Exception;

    /**
     * How long the suite waits for an answer, or for something that must happen eventually, before it fails. The
     * default is 30 s, and more for a store that needs more than 30 ms to answer: the suite does not test how fast a
     * store is.
     */
    protected Duration patience() {
        return Duration.ofMillis(Math.max(TIMEOUT_MILLIS_MIN, TIMEOUT_LATENCIES * latencyMillis));
    }

    @BeforeEach
    void connectTwice() throws Exception {
        store = oneMore();
        other = oneMore();
        measureLatency();
    }

    void measureLatency() {
        // Do not time the first request, which may open connections and create tables.
        get(store.read(prefix + "k"));
        long startNanos = System.nanoTime();
        get(store.read(prefix + "k"));
        latencyMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    @AfterEach
    void removeLeftovers() throws Exception {
        try (LeaseStore last = connect()) {
            leftovers.remove(last, this::get);
        } finally {
            // Reset the state, because JUnit may be configured to run all tests on one instance.
            leftovers = new Leftovers();
            closeAll();
        }
    }

    void closeAll() {
        connections.forEach(LeaseStore::close);
    }

    LeaseStore oneMore() throws Exception {
        LeaseStore connection = leftovers.remembering(connect());
        connections.add(connection);
        return connection;
    }

    <A> A get(CompletionStage<A> answer) {
        try {
            return answer.toCompletableFuture().get(patience().toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw new AssertionError("the store failed: " + failed.getCause(), failed.getCause());
        } catch (TimeoutException late) {
            throw new AssertionError("the store neither answered nor failed within " + patience(), late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", interrupted);
        }
    }

    /** Sends a request that must fail, and returns its exception, whether that is thrown or fails the stage. */
    Throwable failure(Supplier<CompletionStage<?>> request) {
        CompletionStage<?> answer;
        try {
            answer = request.get();
        } catch (RuntimeException refused) {
            return refused;
        }
        try {
            Object value = answer.toCompletableFuture().get(patience().toMillis(), TimeUnit.MILLISECONDS);
            return fail("expected a failure, not the answer " + value);
        } catch (ExecutionException failed) {
            return failed.getCause() == null ? failed : failed.getCause();
        } catch (TimeoutException late) {
            return fail("the store neither answered nor failed within " + patience());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return fail("interrupted");
        }
    }

    /** Waits until a condition holds, {@link #patience} at most. */
    void eventually(String what, BooleanSupplier condition) {
        Eventually.eventually(what, patience(), condition::getAsBoolean, holds -> holds);
    }

    static Entry written(CasResult swap) {
        assertThat(swap).isInstanceOf(CasResult.Written.class);
        return ((CasResult.Written) swap).entry();
    }

    /** Creates a key without a lease. */
    Entry create(String name) {
        return create(name, 0);
    }

    Entry create(String name, long leaseId) {
        return written(get(store.compareAndSet(prefix + name, 0, "value of " + name, leaseId)));
    }

    Entry replace(Entry present, String value, long leaseId) {
        return written(get(store.compareAndSet(present.key(), present.version(), value, leaseId)));
    }

    boolean isThere(String name) {
        return get(other.read(prefix + name)).isPresent();
    }

    List<String> names(LeaseStore from, String namesBeginWith) {
        return get(from.list(prefix + namesBeginWith, LeaseStore.LIST_MAX)).stream()
                .map(entry -> entry.key().substring(prefix.length()))
                .toList();
    }

    /** The shortest TTL that gives a reliable test. */
    long ttlMillis() {
        long reliable = Math.max(TTL_MILLIS_MIN, TTL_LATENCIES * latencyMillis);
        return roundUp(Math.max(reliable, store.guarantees().ttlMillisMin()));
    }

    /** The TTL of a lease that outlives the test. */
    long longTtlMillis() {
        return roundUp(Math.max(LONG_TTL_MILLIS, store.guarantees().ttlMillisMin()));
    }

    private long roundUp(long millis) {
        long step = store.guarantees().ttlMillisStep();
        return (millis + step - 1) / step * step;
    }

    long longLease() {
        return get(store.grant(longTtlMillis())).leaseId();
    }
}
