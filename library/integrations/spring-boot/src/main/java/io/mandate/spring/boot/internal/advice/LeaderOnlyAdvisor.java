package io.mandate.spring.boot.internal.advice;

import io.mandate.election.job.SessionGuard;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.LeadershipLostEvent;
import io.mandate.spring.boot.NotLeaderException;
import io.mandate.spring.boot.internal.annotations.AnnotationTexts;
import io.mandate.spring.boot.internal.annotations.GuardedMethods;
import io.mandate.spring.boot.internal.annotations.LeaderOnlyMethods;
import io.mandate.spring.boot.internal.calls.AdmissionAdvisor;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.calls.Gate;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidate;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.spring.boot.internal.properties.MethodProperties;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/**
 * The Spring AOP advisor for {@link LeaderOnly}. It starts a method only if this instance leads, and otherwise skips
 * the call or throws {@link NotLeaderException}. There are two exceptions. A partition of one of the election's jobs
 * may call the method on any instance, and listeners for {@link LeadershipLostEvent} may start after the term has
 * ended.
 */
public final class LeaderOnlyAdvisor extends AdmissionAdvisor {
    private static final long serialVersionUID = 1L;

    private final Supplier<ApplicationCandidates> candidates;
    private final AnnotationTexts texts;
    private final Calls calls;
    private final Supplier<MethodProperties> properties;

    private final Supplier<Optional<SessionGuard>> sessions;

    public LeaderOnlyAdvisor(
            ObjectProvider<ApplicationCandidates> candidates,
            Supplier<Optional<SessionGuard>> sessions,
            ObjectProvider<MethodProperties> properties,
            AnnotationTexts texts,
            Calls calls) {
        this.calls = calls;
        this.sessions = SingletonSupplier.of(sessions);
        this.properties = SingletonSupplier.of(properties::getObject);
        this.candidates = SingletonSupplier.of(candidates::getObject);
        this.texts = texts;
        setAdvice((MethodInterceptor) this::invoke);
        setOrder(ORDER);
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        return LeaderOnlyMethods.annotation(method, type) != null && !GuardedMethods.isJobWithoutProxy(method, type);
    }

    private @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Method method = call.getMethod();
        Class<?> type = AopUtils.getTargetClass(Objects.requireNonNull(call.getThis()));
        LeaderOnly annotation = Objects.requireNonNull(LeaderOnlyMethods.annotation(method, type));
        ApplicationCandidate candidate = candidates.get().in(texts.resolve(annotation.election()));
        boolean isCalledAtOnce = isCalledAtOnce(method);
        Gate gate =
                new LeaderGate(method, type, annotation, candidate, sessions, annotation.required() || isCalledAtOnce);
        return isCalledAtOnce ? calls.proceedAtOnce(call, gate) : calls.proceed(call, gate);
    }

    /**
     * Returns whether the method would normally be called at each subscription to its result, but the application has
     * turned that off.
     */
    private boolean isCalledAtOnce(Method method) {
        return Calls.isDeferred(method) && !properties.get().deferReactive();
    }
}
