package io.mandate.election.internal;

import java.lang.invoke.MethodHandles;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets other packages of the library, and the test kit, convert between a public class and its internal implementation
 * without adding public methods to that class. The class registers the two conversions in its static initialiser, as
 * with the JDK's shared secrets. Thread-safe.
 *
 * @param <F> the public class
 * @param <B> its internal implementation
 */
public final class FacadeAccess<F, B> {
    private record Functions<F, B>(Function<B, F> create, Function<F, B> behind) {}

    private final Class<?> facade;
    private volatile @Nullable Functions<F, B> installed;

    public FacadeAccess(Class<?> facade) {
        this.facade = facade;
    }

    /** Registers the two conversions. Called once, by the initialiser of the public class. */
    public void install(Function<B, F> create, Function<F, B> behind) {
        installed = new Functions<>(create, behind);
    }

    public F create(B behind) {
        return functions().create.apply(behind);
    }

    public B behind(F object) {
        return functions().behind.apply(object);
    }

    private Functions<F, B> functions() {
        Functions<F, B> functions = installed;
        if (functions == null) {
            try {
                MethodHandles.lookup().ensureInitialized(facade);
            } catch (IllegalAccessException hidden) {
                throw new AssertionError(facade + " is public", hidden);
            }
            functions = installed;
            if (functions == null) {
                throw new AssertionError("the initialiser of " + facade + " installs its functions");
            }
        }
        return functions;
    }
}
