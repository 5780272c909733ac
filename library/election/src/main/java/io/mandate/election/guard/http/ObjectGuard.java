package io.mandate.election.guard.http;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.NestedWrites;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A guard for one object behind HTTP, in an S3-compatible store or in any API that supports conditional requests.
 *
 * <p>The fencing token is stored in the object's metadata. A write reads the object, compares the tokens, and replaces
 * exactly the version that it has read ({@code If-Match}, {@code If-None-Match}), so no other write can come between
 * the comparison and the write. After a conflict, the guard reads and compares again. If the response to a write is
 * lost, the guard retries the write with the same condition, so that it takes effect at most once, until the object
 * itself shows the outcome.
 *
 * <p>A write preserves the object's headers, metadata, tags and ACL. The guard refuses a write if it can see that the
 * write would lose any of these attributes.
 *
 * <p>All writers of the object must use a guard, and the object must never be deleted, because its token would be
 * deleted with it. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class ObjectGuard implements Guard<ObjectDraft> {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectGuard.class);

    private final URI object;
    private final ObjectWire wire;
    private final ObjectGuardOptions options;
    private final ObjectExchange exchange;
    private final SecureRandom ids = new SecureRandom();

    ObjectGuard(URI object, ObjectWire wire, ObjectGuardOptions options, Executor executor) {
        this.object = object;
        this.wire = wire;
        this.options = options;
        this.exchange = new ObjectExchange(wire, executor);
    }

    /**
     * Returns a builder for guards that send their requests through the given client. The client supplies the settings
     * for TLS, proxies and the connect timeout, and should not follow redirects. A guard does not close the client.
     */
    public static ObjectGuardBuilder on(HttpClient client) {
        return new ObjectGuardBuilder(client);
    }

    /**
     * Tests whether the server has the behaviour that the guard relies on. Call this method at start-up, once for each
     * bucket or API.
     *
     * <p>The server must store the metadata, give each write its own ETag, refuse a write whose {@code If-Match} or
     * {@code If-None-Match} does not hold, and let exactly one of several concurrent writes win.
     *
     * @param probe an object on the same server that is used only for this test. It is created if it is missing, and is
     *     not deleted; several processes may share it. If the server allows DELETE, four more objects whose names begin
     *     with the probe's name are written and deleted, to test conditions on missing objects
     * @throws UnsafeServerException if the server fails the test; the message says what the server did
     * @throws IllegalArgumentException if the URI names an existing object that is not a probe; that object is not
     *     changed
     * @throws GuardException if the server cannot be reached, or refuses a request
     */
    public void verifyPreconditions(URI probe) {
        try {
            report(new PreconditionProof(wire, probe, ids).run(), ObjectRequest.name(probe));
        } catch (InterruptedException interrupted) {
            throw interrupted(probe, interrupted);
        }
    }

    private static void report(PreconditionProof.Verdict verdict, String probe) {
        if (verdict == PreconditionProof.Verdict.REPLACES_MISSING_OBJECTS) {
            LOG.warn(
                    "if-match-on-missing-object-accepted probe={}: harmless while nobody deletes a guarded object; a"
                            + " MinIO that does so also ignores conditions without a read quorum, so update it",
                    probe);
        } else if (verdict == PreconditionProof.Verdict.MISSING_OBJECTS_NOT_TESTED) {
            LOG.info(
                    "missing-objects-not-tested probe={}: to test conditional writes to missing objects too, allow PUT"
                            + " and DELETE of names that begin with the probe's name",
                    probe);
        }
    }

    private static GuardException interrupted(URI uri, InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return new GuardException(
                ObjectRequest.name(uri) + " could not be read: the thread was interrupted", interrupted);
    }

    /**
     * Reads the current version of the object, or returns an empty optional if the object does not exist.
     *
     * @throws GuardException if the server cannot be reached, refuses the request, or has no such bucket or container,
     *     or if the object is larger than {@link ObjectGuardBuilder#contentBytesMax}
     * @throws UnsafeServerException if the server sends no strong ETag
     */
    public Optional<StoredObject> read() {
        try {
            return exchange.run(reading());
        } catch (InterruptedException interrupted) {
            throw interrupted(object, interrupted);
        }
    }

    /** Reads the object as {@link #read} does, without blocking. */
    public CompletableFuture<Optional<StoredObject>> readAsync() {
        return exchange.start(reading());
    }

    /**
     * Replaces the content if the object has the expected version, and reports a conflict otherwise.
     *
     * @throws GuardException in the cases that {@link Guard} describes, and if the server refuses the request or sends
     *     no strong ETag, or if every attempt conflicts with another writer
     * @throws io.mandate.election.guard.OutcomeUnknownException if the write was sent and the guard could not find out
     *     its outcome, or the thread was interrupted after the write was sent
     * @throws IllegalArgumentException if the content is larger than {@link ObjectGuardBuilder#contentBytesMax}
     */
    public GuardedWrite<StoredObject> write(Term term, Expected expected, Content content) {
        return run(term, writing(term, expected, content));
    }

    /**
     * Writes the object as {@link #write} does, without blocking. If the future is cancelled, the write may still take
     * effect.
     */
    public CompletableFuture<GuardedWrite<StoredObject>> writeAsync(Term term, Expected expected, Content content) {
        return exchange.start(writing(term, expected, content));
    }

    /**
     * Runs the work on a draft of the current version, and writes the draft. The object is created if it does not
     * exist.
     *
     * @param work the change, which runs on the calling thread. After a conflict it is retried, up to 100 times
     * @throws GuardException in the same cases as {@link #write}
     * @throws IllegalStateException if called within the work of another write of the same term to this object
     */
    @Override
    public <T extends @Nullable Object> T update(Term term, GuardedWork<ObjectDraft, T> work) {
        Update<T> update = new Update<>(term, work);
        run(term, changing(term, update));
        return update.result();
    }

    /**
     * Changes the object as {@link #update} does, without blocking. The work runs on the guard's executor. If the
     * future is cancelled, the write may still take effect.
     */
    public <T extends @Nullable Object> CompletableFuture<T> updateAsync(Term term, GuardedWork<ObjectDraft, T> work) {
        Update<T> update = new Update<>(term, work);
        CompletableFuture<GuardedWrite<StoredObject>> written = exchange.start(changing(term, update));
        CompletableFuture<T> updated = written.thenApply(done -> update.result());
        updated.whenComplete((done, failure) -> written.cancel(true));
        return updated;
    }

    /**
     * Changes the object as {@link #update} does, but only once for the given operation id.
     *
     * <p>The ids and results are stored in the gzip header of the object, which holds the latest 256 operations and at
     * most about 64 KiB. A repetition of an operation that was dropped from the header runs again.
     *
     * @throws UnsupportedOperationException if the guard uses {@link ETags#OF_WRITE}, because the content is then
     *     stored without a gzip header
     */
    @Override
    public String once(Term term, String operationId, GuardedWork<ObjectDraft, String> operation) {
        Guard.requireName("operation id", operationId);
        if (options.etags() == ETags.OF_WRITE) {
            throw new UnsupportedOperationException(name() + " is stored without gzip, so it cannot keep operations:"
                    + " build the guard with ETags.OF_CONTENT, or keep the ids of operations in the content");
        }
        List<String> results = new ArrayList<>();
        run(term, changing(term, present -> {
            DoneOperations operations = present == null ? DoneOperations.NONE : present.operations();
            Optional<String> before = operations.result(operationId);
            if (present != null && before.isPresent()) {
                results.add(before.get());
                // Fence before returning the stored result. The caller acts on it, so an earlier leader must no longer
                // be able to change the object.
                return present.fence().equals(Fence.of(term)) ? null : unchanged(present);
            }
            ObjectDraft draft = new ObjectDraft(present == null ? null : present.object());
            String result = Guard.requireResult(operationId, result(term, operation, draft));
            results.add(result);
            return new WriteOperation.Next(draft.take(), operations.with(operationId, result));
        }));
        return results.getLast();
    }

    private static WriteOperation.Next unchanged(Version present) {
        return new WriteOperation.Next(present.object().content(), present.operations());
    }

    private ReadOperation reading() {
        return new ReadOperation(object, options, jitter());
    }

    private WriteOperation writing(Term term, Expected expected, Content content) {
        options.requireSize(content);
        return changing(
                term,
                present -> expected.matches(Optional.ofNullable(present).map(Version::object))
                        ? next(present, content)
                        : null);
    }

    private WriteOperation changing(Term term, WriteOperation.Choice choice) {
        nested().refuse(term);
        return new WriteOperation(term, object, choice, options, jitter(), ids);
    }

    private <R> R run(Term term, ObjectOperation<R> operation) {
        try {
            return exchange.run(operation);
        } catch (InterruptedException interrupted) {
            throw GuardException.unchecked(name(), term, interrupted);
        }
    }

    /** Returns a write of the given content that preserves the object's completed operations. */
    private WriteOperation.Next next(@Nullable Version present, Content content) {
        DoneOperations operations = present == null ? DoneOperations.NONE : present.operations();
        if (options.etags() == ETags.OF_WRITE && !operations.all().isEmpty()) {
            throw GuardException.nothingWritten(
                    name(),
                    "the object remembers operations that were done once, and a guard with ETags.OF_WRITE would forget"
                            + " them; use ETags.OF_CONTENT",
                    null);
        }
        return new WriteOperation.Next(content, operations);
    }

    private <T extends @Nullable Object> T result(Term term, GuardedWork<ObjectDraft, T> work, ObjectDraft draft) {
        try {
            return nested().run(term, () -> work.run(draft));
        } catch (Exception failed) {
            throw GuardException.unchecked(name(), term, failed);
        }
    }

    /**
     * Decides what an update writes, by running the work on the version that was read. After a conflict the work runs
     * again on the newer version, so the content and the result of the last run count.
     */
    private final class Update<T extends @Nullable Object> implements WriteOperation.Choice {
        private final Term term;
        private final GuardedWork<ObjectDraft, T> work;
        private final List<T> results = new ArrayList<>();

        Update(Term term, GuardedWork<ObjectDraft, T> work) {
            this.term = term;
            this.work = work;
        }

        @Override
        public WriteOperation.Next next(@Nullable Version present) {
            ObjectDraft draft = new ObjectDraft(present == null ? null : present.object());
            results.add(ObjectGuard.this.result(term, work, draft));
            return ObjectGuard.this.next(present, draft.take());
        }

        T result() {
            return results.getLast();
        }
    }

    private NestedWrites nested() {
        return new NestedWrites(object, name());
    }

    private String name() {
        return ObjectRequest.name(object);
    }

    /**
     * Returns a generator that looks up the current thread's random source at each call, because asynchronous steps may
     * run on any thread.
     */
    private static RandomGenerator jitter() {
        return () -> ThreadLocalRandom.current().nextLong();
    }
}
