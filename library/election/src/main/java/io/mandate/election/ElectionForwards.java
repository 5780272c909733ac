package io.mandate.election;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The deprecated aliases of methods of {@link Election}.
 *
 * <p>Their unusual signatures make sure that a call resolves to a current method whenever one matches. The unused
 * varargs do that for Java, which considers a varargs method only if no other applies. The type variable does it for
 * Kotlin, which would prefer the overload without a result, but does not convert a lambda to a type variable.
 */
abstract class ElectionForwards {
    abstract void runWhileLeading(TermAction work) throws InterruptedException;

    abstract CompletableFuture<@Nullable Void> runWhileLeadingAsync(TermAction work);

    /**
     * Runs work without a result while this candidate leads.
     *
     * @param none unused; pass no argument
     * @throws ExecutionException if the work failed within its term
     * @throws CancellationException if the candidate resigned or was closed before the work was done
     * @deprecated use {@link Election#runWhileLeading}, whose exceptions are unchecked
     */
    @Deprecated
    public <A extends TermAction> void whileLeading(A work, Void... none)
            throws InterruptedException, ExecutionException {
        try {
            runWhileLeading(work);
        } catch (WorkFailedException failed) {
            throw new ExecutionException(failed.getCause());
        } catch (CandidateClosedException closed) {
            throw (CancellationException) new CancellationException(closed.getMessage()).initCause(closed);
        }
    }

    /**
     * Runs work without a result while this candidate leads, and does not wait for it.
     *
     * @param none unused; pass no argument
     * @deprecated use {@link Election#runWhileLeadingAsync}
     */
    @Deprecated
    public <A extends TermAction> CompletableFuture<@Nullable Void> whileLeadingAsync(A work, Void... none) {
        return runWhileLeadingAsync(work);
    }
}
