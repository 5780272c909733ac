package io.mandate.election.guard;

import io.mandate.election.Term;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects a write that begins inside the guarded work of another write by the same term to the same resource. The inner
 * write would make the outer write conflict on every attempt, so the guard would retry the work again and again. (If
 * the inner write belongs to a later term, the fence refuses the outer write instead.)
 *
 * <p>This class is for authors of guards that retry the work after a conflict. Call {@link #refuse(Term)} when a write
 * begins, and run the work through {@link #run(Term, Work)}. The check covers all guards of the resource, but only work
 * on the calling thread. This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class NestedWrites {
    /**
     * The guarded work of one write.
     *
     * @param <T> the type of the result
     * @param <X> the type of exception that the work throws
     */
    public interface Work<T extends @Nullable Object, X extends Exception> {
        /** Runs the work, and returns its result. */
        T run() throws X;
    }

    private record Write(Object resource, Fence term) {}

    /** The writes whose guarded work runs on a thread. */
    private static final ThreadLocal<Set<Write>> UNDER_WAY = new ThreadLocal<>();

    private final Object resource;
    private final String name;

    /**
     * Creates a detector for the writes to one resource.
     *
     * @param resource a key that is equal for all guards of the resource, and different for every other resource
     * @param name the name of the resource, for messages
     */
    public NestedWrites(Object resource, String name) {
        this.resource = resource;
        this.name = name;
    }

    /**
     * Checks that a write is not nested in another write. Call this method when the write begins.
     *
     * @throws IllegalStateException if the calling thread is running guarded work of this term on this resource
     */
    public void refuse(Term term) {
        refuse(Fence.of(term));
    }

    /**
     * Checks that a write is not nested, by the token alone.
     *
     * @deprecated use {@link #refuse(Term)}; this method cannot tell two terms with the same token apart
     */
    @Deprecated
    public void refuse(long token) {
        refuse(new Fence("", token));
    }

    private void refuse(Fence term) {
        Set<Write> underWay = UNDER_WAY.get();
        if (underWay != null && underWay.contains(new Write(resource, term))) {
            throw new IllegalStateException("a write to " + name + " began within the work of another one, which would"
                    + " conflict with it each time: make all changes on the work's argument, or write after the work");
        }
    }

    /**
     * Runs guarded work on the calling thread. While the work runs, {@link #refuse(Term)} throws for this term and
     * resource on that thread.
     *
     * @return the result of the work
     * @throws X if the work throws it
     */
    public <T extends @Nullable Object, X extends Exception> T run(Term term, Work<T, X> work) throws X {
        return run(Fence.of(term), work);
    }

    /**
     * Runs guarded work, and identifies its term by the token alone.
     *
     * @deprecated use {@link #run(Term, Work)}; this method cannot tell two terms with the same token apart
     */
    @Deprecated
    public <T extends @Nullable Object, X extends Exception> T run(long token, Work<T, X> work) throws X {
        return run(new Fence("", token), work);
    }

    private <T extends @Nullable Object, X extends Exception> T run(Fence term, Work<T, X> work) throws X {
        Set<Write> underWay = UNDER_WAY.get();
        if (underWay == null) {
            underWay = new HashSet<>();
            UNDER_WAY.set(underWay);
        }
        Write write = new Write(resource, term);
        if (!underWay.add(write)) {
            // Work that joins the transaction of other work must leave the outer work's entry in place.
            return work.run();
        }
        try {
            return work.run();
        } finally {
            underWay.remove(write);
            if (underWay.isEmpty()) {
                UNDER_WAY.remove();
            }
        }
    }
}
