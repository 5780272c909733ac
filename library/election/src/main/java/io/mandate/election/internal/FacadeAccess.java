package io.mandate.election.internal;

import java.lang.invoke.MethodHandles;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The way between a public class and what is behind it, for other packages of the library and for the test kit, without
 * a public method: the class installs two functions when it is initialised. Thread-safe.
 *
 * @param <F> the public class
 * @param <B> what is behind its objects
 */
public final class FacadeAccess<F, B> {
    private record Functions<F, B>(Function<B, F> create, Function<F, B> behind) {}

    private final Class<?> facade;
    private volatile @Nullable Functions<F, B> installed;

    public FacadeAccess(Class<?> facade) {
        this.facade = facade;
    }

    /** Called once, by the initialiser of the public class. */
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
