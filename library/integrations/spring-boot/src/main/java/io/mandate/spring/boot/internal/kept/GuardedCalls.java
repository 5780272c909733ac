package io.mandate.spring.boot.internal.kept;

import io.mandate.election.Term;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.spring.boot.internal.AsyncCalls;
import io.mandate.spring.boot.internal.calls.AdmissionAdvisor;
import io.mandate.spring.boot.internal.calls.Coroutines;
import io.mandate.spring.boot.internal.calls.TermScope;
import io.mandate.spring.boot.internal.jobs.JobDefaults;
import io.mandate.spring.boot.internal.methods.KeptMethods;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.KotlinDetector;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The advisor that puts a call of a {@code @LeaderOnly(guarded = true)} method under the session guard. It follows the
 * advisor that admits the call, and precedes the method's transaction.
 */
public final class GuardedCalls extends StaticMethodMatcherPointcutAdvisor {
    private static final long serialVersionUID = 1L;

    private static final CallerWarning IN_TRANSACTION = new CallerWarning(
            GuardedCalls.class,
            "guarded-call-in-transaction",
            "the caller's transaction has its connection from before the call, so the guard cannot end it",
            "call the method outside a transaction");

    private final transient Supplier<SessionGuard> guard;

    public GuardedCalls(ObjectProvider<JobDefaults> defaults) {
        this.guard = SingletonSupplier.of(() -> defaults.getObject().sessions());
        setAdvice((MethodInterceptor) this::invoke);
        setOrder(AdmissionAdvisor.ORDER + 1);
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        return KeptMethods.isGuarded(method, type) && !KeptMethods.isKeptWithoutProxy(method, type);
    }

    private @Nullable Object invoke(MethodInvocation call) throws Exception {
        Term term = Objects.requireNonNull(TermScope.INNERMOST.get()).term();
        SessionGuard sessions = guard.get();
        if (SessionGuard.isActive() && FrameworkJobs.lastingTerm().isEmpty()) {
            // Whether the work goes on after its term is up to the job that makes this call.
            return sessions.call(term, () -> proceed(call)).orElse(null);
        } else if (!SessionGuard.isActive() && TransactionSynchronizationManager.isActualTransactionActive()) {
            IN_TRANSACTION.log("method=" + ClassUtils.getQualifiedMethodName(call.getMethod()));
        }
        return FrameworkJobs.callLasting(sessions, term, () -> proceed(call)).orElse(null);
    }

    private static Optional<Object> proceed(MethodInvocation call) throws Exception {
        if (KotlinDetector.isSuspendingFunction(call.getMethod())) {
            Coroutines.carryGuards(call.getArguments());
        }
        return AsyncCalls.proceed(call);
    }
}
