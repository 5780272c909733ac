package io.mandate.election.guard;

import io.mandate.election.Term;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a write to a resource that begins within the guarded work of another write of the same term. The inner write
 * would make the outer one a conflict each time, and the guard would run the work again and again. (After a write of
 * another term the outer one is refused by the fence.)
 *
 * <p>For authors of guards that run the work again after a conflict: call {@link #refuse(Term)} when a write begins,
 * and pass the work to {@link #run(Term, Work)}. Sees the work of the calling thread only, by all guards of the
 * resource. Thread-safe.
 */
public final class NestedWrites {
    /**
     * Guarded work.
     *
     * @param <T> what it returns
     * @param <X> what it throws
     */
    public interface Work<T extends @Nullable Object, X extends Exception> {
        /** Runs it. */
        T run() throws X;
    }

    private record Write(Object resource, Fence term) {}

    /** The writes whose guarded work runs on a thread. */
    private static final ThreadLocal<Set<Write>> UNDER_WAY = new ThreadLocal<>();

    private final Object resource;
    private final String name;

    /**
     * The writes to a resource.
     *
     * @param resource equal for all guards of it, and for no other resource
     * @param name for messages
     */
    public NestedWrites(Object resource, String name) {
        this.resource = resource;
        this.name = name;
    }

    /**
     * Called at the beginning of a write.
     *
     * @throws IllegalStateException if guarded work of this term on this resource runs on the calling thread
     */
    public void refuse(Term term) {
        refuse(Fence.of(term));
    }

    /**
     * As {@link #refuse(Term)}.
     *
     * @deprecated takes two terms with one token for the same term; use {@link #refuse(Term)}
     */
    @Deprecated
    public void refuse(long token) {
        refuse(new Fence("", token));
    }

    private void refuse(Fence term) {
        Set<Write> underWay = UNDER_WAY.get();
        if (underWay != null && underWay.contains(new Write(resource, term))) {
            throw new IllegalStateException("a write to " + name + " began within the work of another one, which would"
                    + " conflict with it each time: make all changes by what the work was given, or write after it");
        }
    }

    /**
     * Runs the guarded work of a write that {@link #refuse(Term)} let pass, on the calling thread.
     *
     * @return what the work returned
     * @throws X as the work does
     */
    public <T extends @Nullable Object, X extends Exception> T run(Term term, Work<T, X> work) throws X {
        return run(Fence.of(term), work);
    }

    /**
     * As {@link #run(Term, Work)}.
     *
     * @deprecated takes two terms with one token for the same term; use {@link #run(Term, Work)}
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
            // Work that joins the transaction of other work must leave that one's entry in place.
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
