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
 * <p>This class is for authors of guards that retry the work after a conflict. Call {@link #refuse} when a write
 * begins, and run the work through {@link #run}. The check covers all guards of the resource, but only work on the
 * calling thread. This class is thread-safe.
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
    private static final ScopedValue<Set<Write>> UNDER_WAY = ScopedValue.newInstance();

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
        if (UNDER_WAY.orElse(Set.of()).contains(new Write(resource, Fence.of(term)))) {
            throw new IllegalStateException("a write to " + name + " began within the work of another one, which would"
                    + " conflict with it each time: make all changes on the work's argument, or write after the work");
        }
    }

    /**
     * Runs guarded work on the calling thread. While the work runs, {@link #refuse} throws for this term and resource
     * on that thread.
     *
     * @return the result of the work
     * @throws X if the work throws it
     */
    public <T extends @Nullable Object, X extends Exception> T run(Term term, Work<T, X> work) throws X {
        Set<Write> underWay = new HashSet<>(UNDER_WAY.orElse(Set.of()));
        underWay.add(new Write(resource, Fence.of(term)));
        return ScopedValue.where(UNDER_WAY, underWay).call(work::run);
    }
}
