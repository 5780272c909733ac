package io.mandate.store.etcd;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.NestedWrites;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import io.mandate.store.etcd.MarkedWrites.Holder;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A guard for keys in the same store as the election. Each write is one transaction that takes effect only if the
 * leader's election key still exists and the resource's fence names the leader's term.
 *
 * <p>This check is stricter than a comparison with the largest token seen. Once the leader's key is deleted, by expiry
 * or resignation, the leader can no longer write, even if its successor has not written yet.
 *
 * <pre>{@code
 * guard.update(term, changes -> {
 *     Entry apples = guard.read("shop/apples").orElseThrow();
 *     return changes.expect(apples.key(), apples.version()).put(apples.key(), oneLess(apples.value()));
 * });
 * }</pre>
 *
 * <p>The guard does not stop programs that change these keys directly. This class is thread-safe.
 *
 * <p><b>Lost responses.</b> Each write also stores a unique marker on the leader's lease, in the same transaction. If a
 * retried request is refused, the marker shows whether the first attempt took effect.
 *
 * @apiNote For applications.
 */
public final class StoreGuard implements Guard<StoreChanges> {
    private static final Logger LOG = LoggerFactory.getLogger(StoreGuard.class);

    /**
     * The maximum length of a resource name in bytes of UTF-8, which leaves room for operation ids in the guard's keys.
     */
    public static final int RESOURCE_BYTES_MAX = 256;

    /** The approximate number of operations that the guard remembers. The oldest operations are deleted first. */
    public static final int OPERATIONS_MAX = 5_000;

    /** How long the guard remembers an operation: 7 days. */
    public static final Duration OPERATION_AGE_MAX = Duration.ofDays(7);

    /**
     * How many of the latest operations are kept regardless of age. A successor repeats its predecessor's last
     * operations, and their age is unreliable because it is the difference between two leaders' clocks.
     */
    private static final int OPERATIONS_MIN = 16;

    /** The number of operations between two cleanups. Cleanups are rare, because each one lists all operations. */
    private static final int OPERATIONS_BETWEEN_CLEANINGS = 200;

    /**
     * The limit of consecutive conflicts. One of the competing writers succeeds in each round, so chance alone does not
     * cause this many.
     */
    private static final int CONFLICTS_MAX = 1_000;

    private static final String OPERATIONS = "/mandate/operation/";

    private final EtcdStore store;
    private final String resource;
    private final Clock clock;
    private final NestedWrites nested;
    private final StoreFence fence;
    private final MarkedWrites writes;
    private final AtomicInteger operationsDone = new AtomicInteger();
    private volatile @Nullable Holder lastHolder;

    private StoreGuard(EtcdStore store, String resource, Clock clock) {
        this.store = store;
        this.resource = resource;
        this.clock = clock;
        this.fence = new StoreFence(store, resource);
        this.writes = new MarkedWrites(store, resource, fence.key());
        this.nested = new NestedWrites(List.of(store, resource), resource);
    }

    /**
     * Returns a guard for a resource in the given store.
     *
     * @param store the store in which the election is held
     * @param resource the name of the guarded data, of 1 to {@value #RESOURCE_BYTES_MAX} bytes of UTF-8. The guard's
     *     own keys begin with this name
     */
    public static StoreGuard on(EtcdStore store, String resource) {
        return on(store, resource, Clock.systemUTC());
    }

    static StoreGuard on(EtcdStore store, String resource, Clock clock) {
        int bytes = resource.getBytes(StandardCharsets.UTF_8).length;
        if (bytes < 1 || bytes > RESOURCE_BYTES_MAX) {
            throw new IllegalArgumentException("the name of a resource has " + bytes + " bytes of UTF-8, not between 1"
                    + " and " + RESOURCE_BYTES_MAX + ": choose another one");
        }
        RequestLimits.requireKey(resource);
        return new StoreGuard(store, resource, clock);
    }

    /**
     * Reads a key with a linearizable read, and returns empty if the key does not exist.
     *
     * @throws GuardException if the store cannot be reached
     */
    public Optional<Entry> read(String key) {
        try {
            return join(store.read(key));
        } catch (StoreException failed) {
            throw new GuardException("key " + key + " could not be read: " + failed.getMessage(), failed);
        }
    }

    /**
     * Applies the changes atomically if all keys have their {@linkplain StoreChanges#expect expected} versions. Unlike
     * {@link #update}, this method does not retry after a conflict.
     *
     * @return the outcome, with the revision at which the changes took effect or at which an expectation failed
     * @throws GuardException in the cases that {@link Guard} describes
     * @throws OutcomeUnknownException if the store did not answer in time
     */
    public GuardedWrite<Long> write(Term term, Consumer<StoreChanges> changes) {
        return join(writeAsync(term, changes));
    }

    /**
     * Starts a write like {@link #write}, and returns a future of its outcome. The consumer runs on the calling thread.
     */
    public CompletableFuture<GuardedWrite<Long>> writeAsync(Term term, Consumer<StoreChanges> changes) {
        nested.refuse(term);
        term.requireValid(Duration.ZERO);
        StoreChanges own = new StoreChanges();
        nested.run(term, () -> {
            changes.accept(own);
            return true;
        });
        own.take();
        Holder known = lastHolder;
        return (known != null && known.isOf(term) ? CompletableFuture.completedFuture(known) : admit(term))
                .thenCompose(holder -> writes.send(term, holder, own, () -> admit(term)));
    }

    /**
     * Runs the work, and applies its changes atomically. If an expectation fails, the work is retried.
     *
     * @param work the work, which should call {@link StoreChanges#expect} for every key that it reads and on which its
     *     changes depend
     * @throws GuardException in the cases that {@link Guard} describes, and after 1,000 conflicts in a row
     * @throws OutcomeUnknownException if the store did not answer in time
     * @throws IllegalStateException if this method is called from within another write of the same term to this
     *     resource
     */
    @Override
    public <T extends @Nullable Object> T update(Term term, GuardedWork<StoreChanges, T> work) {
        for (int tries = 0; tries < CONFLICTS_MAX; tries++) {
            Run<T> run = new Run<>(term, work);
            if (write(term, run) instanceof GuardedWrite.Written) {
                return run.result();
            }
        }
        throw GuardException.nothingWritten(
                resource,
                "expectations did not hold " + CONFLICTS_MAX
                        + " times in a row; read the expected keys inside the work, or have fewer writers per key",
                null);
    }

    /** One run of guarded work. */
    private final class Run<T extends @Nullable Object> implements Consumer<StoreChanges> {
        private final Term term;
        private final GuardedWork<StoreChanges, T> work;
        private final List<T> results = new ArrayList<>(1);

        Run(Term term, GuardedWork<StoreChanges, T> work) {
            this.term = term;
            this.work = work;
        }

        @Override
        public void accept(StoreChanges changes) {
            try {
                results.add(work.run(changes));
            } catch (Exception failed) {
                throw GuardException.unchecked(resource, term, failed);
            }
        }

        T result() {
            return results.getFirst();
        }
    }

    /**
     * Runs an operation like {@link #update}, unless an operation with the same id has already been applied. The guard
     * remembers about the latest {@value #OPERATIONS_MAX} operations for 7 days, measured on the leaders' wall clocks.
     * It keeps the latest 16 operations regardless of their age.
     */
    @Override
    public String once(Term term, String operationId, GuardedWork<StoreChanges, String> operation) {
        Guard.requireName("operation id", operationId);
        String key = resource + OPERATIONS + operationId;
        AtomicBoolean isNew = new AtomicBoolean();
        String result = update(term, changes -> {
            Optional<Entry> before = read(key);
            isNew.set(before.isEmpty());
            if (before.isPresent()) {
                return Operation.parse(before.get().value()).result();
            }
            String made = Guard.requireResult(operationId, operation.run(changes));
            changes.put(key, new Operation(clock.instant(), made).text()).expect(key, 0);
            return made;
        });
        if (isNew.get()) {
            forgetSome();
        }
        return result;
    }

    /** Finds the term's election key, and writes the term into the fence. */
    private CompletableFuture<Holder> admit(Term term) {
        return StoredElections.leader(store, term.election())
                .thenCompose(first -> first.filter(leader -> isKeyOf(term, leader))
                        .map(own -> fence.take(term).thenApply(version -> new Holder(Fence.of(term), own, version)))
                        .orElseGet(() -> writes.over(term, first).thenCompose(CompletableFuture::failedFuture)))
                .handle((holder, failure) -> {
                    if (holder != null) {
                        lastHolder = holder;
                        return holder;
                    }
                    Throwable cause = Causes.unwrap(failure);
                    throw cause instanceof StoreException
                            ? GuardException.nothingWritten(resource, Causes.describe(cause), cause)
                            : new CompletionException(cause);
                })
                .toCompletableFuture();
    }

    /**
     * Whether the leader's key belongs to the term. It also compares the candidate's name, because a term of another
     * store can have the same create revision, and must not be able to claim a new resource here.
     */
    private static boolean isKeyOf(Term term, Entry leader) {
        return leader.creation() == StoredElections.creationOf(term)
                && leader.value().equals(term.candidate());
    }

    /**
     * Counts an operation, and deletes old operations after every {@value #OPERATIONS_BETWEEN_CLEANINGS}. A failure is
     * only logged, because the caller's operation has already been applied.
     */
    private void forgetSome() {
        if (operationsDone.incrementAndGet() % OPERATIONS_BETWEEN_CLEANINGS != 0) {
            return;
        }
        try {
            forgetTheOldest();
        } catch (RuntimeException failure) {
            LOG.warn(
                    "operations-not-forgotten resource={} cause=\"{}\"",
                    LogText.word(resource),
                    LogText.escaped(failure.toString()));
        }
    }

    private void forgetTheOldest() {
        Instant oldest = clock.instant().minus(OPERATION_AGE_MAX);
        List<Entry> operations = join(store.list(resource + OPERATIONS, LeaseStore.LIST_MAX));
        int tooMany = Math.max(0, operations.size() - OPERATIONS_MAX);
        for (int i = 0; i < operations.size() - OPERATIONS_MIN; i++) {
            Entry operation = operations.get(i);
            if (i >= tooMany && !Operation.parse(operation.value()).at().isBefore(oldest)) {
                return;
            }
            join(store.delete(operation.key(), operation.creation()));
        }
    }

    private static <A> A join(CompletableFuture<A> answer) {
        try {
            return answer.join();
        } catch (CompletionException failed) {
            throw Causes.unwrap(failed) instanceof RuntimeException cause ? cause : failed;
        }
    }

    /** The time and the result of an applied operation, as they are kept in the store. */
    private record Operation(Instant at, String result) {
        String text() {
            return at.toEpochMilli() + " " + result;
        }

        static Operation parse(String text) {
            int space = text.indexOf(' ');
            return new Operation(
                    Instant.ofEpochMilli(Long.parseLong(text.substring(0, space))), text.substring(space + 1));
        }
    }
}
