package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import io.mandate.election.internal.run.RunContext;
import java.util.Optional;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;

/** Lets intercepted calls proceed. */
public final class Invocations {
    private Invocations() {}

    /** Proceeds for a caller that cannot throw an arbitrary {@link Throwable}. */
    public static Optional<Object> proceed(MethodInvocation call) throws Exception {
        try {
            return Optional.ofNullable(call.proceed());
        } catch (Exception | Error failure) {
            throw failure;
        } catch (Throwable other) {
            throw new IllegalStateException(other);
        }
    }

    /** Proceeds with an admitted call in its term, and under the gate's guard. A suspending function keeps both. */
    static @Nullable Object proceedIn(RunContext caller, Term term, Gate gate, MethodInvocation call) throws Throwable {
        try (var _ = caller.in(term).enter();
                var _ = gate.guard(term)) {
            if (KotlinDetector.isSuspendingFunction(call.getMethod())) {
                Coroutines.carryContext(call.getArguments());
            }
            return call.proceed();
        }
    }
}
