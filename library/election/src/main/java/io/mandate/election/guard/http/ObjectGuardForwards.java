package io.mandate.election.guard.http;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.OutcomeUnknownException;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The deprecated methods of {@link ObjectGuard}. Each method takes an object's URI, and delegates to a guard for that
 * object.
 */
abstract class ObjectGuardForwards {
    /** Returns a guard for the given object, with the same settings as this guard. */
    abstract ObjectGuard of(URI object);

    /** @deprecated use {@link ObjectGuardBuilder#build(URI)} and {@link ObjectGuard#read()} */
    @Deprecated
    public Optional<StoredObject> read(URI object) throws InterruptedException {
        return interruptibly(() -> of(object).read());
    }

    /** @deprecated use {@link ObjectGuardBuilder#build(URI)} and {@link ObjectGuard#readAsync()} */
    @Deprecated
    public CompletableFuture<Optional<StoredObject>> readAsync(URI object) {
        return of(object).readAsync();
    }

    /** @deprecated use {@link ObjectGuard#write(Term, Expected, Content)} */
    @Deprecated
    public ObjectWrite write(Term term, URI object, Expected expected, Content content) throws InterruptedException {
        return outcome(interruptibly(() -> of(object).write(term, expected, content)));
    }

    /** @deprecated use {@link ObjectGuard#writeAsync(Term, Expected, Content)} */
    @Deprecated
    public CompletableFuture<ObjectWrite> writeAsync(Term term, URI object, Expected expected, Content content) {
        return mapped(of(object).writeAsync(term, expected, content), ObjectGuardForwards::outcome);
    }

    /** @deprecated use {@link ObjectGuard#update(Term, GuardedWork)} */
    @Deprecated
    public ObjectWrite.Written update(Term term, URI object, Function<Optional<StoredObject>, Content> change)
            throws InterruptedException {
        return (ObjectWrite.Written) outcome(interruptibly(() -> of(object).replace(term, asWork(change))));
    }

    /** @deprecated use {@link ObjectGuard#updateAsync(Term, GuardedWork)} */
    @Deprecated
    public CompletableFuture<ObjectWrite.Written> updateAsync(
            Term term, URI object, Function<Optional<StoredObject>, Content> change) {
        return mapped(of(object).replaceAsync(term, asWork(change)), write -> (ObjectWrite.Written) outcome(write));
    }

    private static GuardedWork<ObjectDraft, ObjectDraft> asWork(Function<Optional<StoredObject>, Content> change) {
        return draft -> draft.write(change.apply(draft.present()));
    }

    @SuppressWarnings("deprecation")
    private static ObjectWrite outcome(GuardedWrite<StoredObject> write) {
        return write instanceof GuardedWrite.Written<StoredObject> written
                ? new ObjectWrite.Written(
                        written.present().content(), written.present().etag())
                : new ObjectWrite.Changed(write.present());
    }

    /** Maps the result of an asynchronous write. Cancelling the returned future also cancels the write. */
    private static <T> CompletableFuture<T> mapped(
            CompletableFuture<GuardedWrite<StoredObject>> write, Function<GuardedWrite<StoredObject>, T> outcome) {
        CompletableFuture<T> result = write.thenApply(outcome);
        result.whenComplete((done, failure) -> write.cancel(true));
        return result;
    }

    /**
     * Runs a call, and converts a failure by interruption into an {@link InterruptedException}. An
     * {@link OutcomeUnknownException} is not converted, because an {@code InterruptedException} tells the caller that
     * nothing was written.
     */
    private static <T> T interruptibly(Supplier<T> call) throws InterruptedException {
        try {
            return call.get();
        } catch (GuardException failure) {
            if (!(failure instanceof OutcomeUnknownException)
                    && failure.getCause() instanceof InterruptedException interrupted
                    && Thread.interrupted()) {
                throw interrupted;
            }
            throw failure;
        }
    }
}
