package io.mandate.spring.boot.internal.candidates;

import io.mandate.election.Term;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.LeadershipLostEvent;
import io.mandate.spring.boot.NotLeaderException;
import io.mandate.spring.boot.internal.annotations.AnnotationTexts;
import io.mandate.spring.boot.internal.calls.Admission;
import io.mandate.spring.boot.internal.calls.AdmissionAdvisor;
import io.mandate.spring.boot.internal.calls.CallerTransactions;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.calls.Gate;
import io.mandate.spring.boot.internal.calls.KeptRun;
import io.mandate.spring.boot.internal.calls.SharedAdmission;
import io.mandate.spring.boot.internal.calls.TermScope;
import io.mandate.spring.boot.internal.methods.KeptMethods;
import io.mandate.spring.boot.internal.methods.LeaderOnlyMethods;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.Lifecycle;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The Spring AOP advisor for {@link LeaderOnly}. It starts a method only if this instance leads, and otherwise skips
 * the call or throws {@link NotLeaderException}. There are two exceptions. A partition of one of the election's jobs
 * may call the method on any instance, and listeners for {@link LeadershipLostEvent} may start after the term has
 * ended.
 */
final class LeaderOnlyAdvisor extends AdmissionAdvisor {
    private static final long serialVersionUID = 1L;

    private static final CallerWarning WITHOUT_LEADER = new CallerWarning(
            LeaderOnlyAdvisor.class,
            "guarded-call-skipped",
            "no leader is known, so the call may be skipped on every instance",
            "call it between the start and the shutdown; on a job's own threads, use SessionGuard.handOver");

    private final Supplier<ApplicationCandidates> candidates;
    private final AnnotationTexts texts;
    private final Calls calls;
    private final Supplier<MethodProperties> properties;

    LeaderOnlyAdvisor(
            ObjectProvider<ApplicationCandidates> candidates,
            ObjectProvider<MethodProperties> properties,
            AnnotationTexts texts,
            Calls calls) {
        this.calls = calls;
        this.properties = SingletonSupplier.of(properties::getObject);
        this.candidates = SingletonSupplier.of(candidates::getObject);
        this.texts = texts;
        setAdvice((MethodInterceptor) this::invoke);
        setOrder(ORDER);
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        return LeaderOnlyMethods.annotation(method, type) != null && !KeptMethods.isKeptWithoutProxy(method, type);
    }

    private @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Method method = call.getMethod();
        Class<?> type = AopUtils.getTargetClass(Objects.requireNonNull(call.getThis()));
        LeaderOnly annotation = Objects.requireNonNull(LeaderOnlyMethods.annotation(method, type));
        ApplicationCandidate candidate = candidates.get().in(texts.resolve(annotation.election()));
        Gate gate = (caller, transactions) ->
                CompletableFuture.completedFuture(admit(method, type, annotation, candidate, caller, transactions));
        return isCalledAtOnce(method) ? calls.proceedAtOnce(call, gate) : calls.proceed(call, gate);
    }

    /**
     * Returns whether the method would normally be called at each subscription to its result, but the application has
     * turned that off.
     */
    private boolean isCalledAtOnce(Method method) {
        return Calls.isDeferred(method) && !properties.get().deferReactive();
    }

    private Optional<Admission> admit(
            Method method,
            Class<?> type,
            LeaderOnly annotation,
            ApplicationCandidate candidate,
            @Nullable TermScope caller,
            CallerTransactions transactions) {
        Optional<Term> lasting = candidate.lastingTerm();
        if (lasting.isPresent() && !FrameworkJobs.hasOutlivedItsWork()) {
            // The work keeps the term itself, and at a shutdown only Spring decides how long to wait for it.
            return lasting.map(Admission::ofCaller);
        }
        Optional<Term> ofCaller = TermScope.of(candidate.name(), caller)
                .or(() -> lasting.filter(term -> !term.remaining().isZero()))
                // Admit a job's partition as the leader, except to lifecycle beans, which run only on the leader.
                .or(() -> TermScope.ofPartitionIn(candidate.name(), caller)
                        .filter(partition -> !Lifecycle.class.isAssignableFrom(type)));
        if (ofCaller.isEmpty()) {
            // Skips Spring's own call of start(), because this bean is started only when a term begins.
            if (LeaderOnlyMethods.isStart(method, type)) {
                return Optional.empty();
            }
            // Reuse the transaction's admission: a hand-over waits for the transaction, so its remaining calls must not
            // be skipped.
            return transactions
                    .again(candidate)
                    .or(() -> (annotation.guarded() || lasting.isPresent()
                                    ? candidate.admitGuarded()
                                    : candidate.admit())
                            .map(first -> SharedAdmission.of(candidate, first, false)))
                    .or(() -> skip(method, annotation, candidate));
        }
        Term term = ofCaller.get();
        if (KeptRun.lasts(term, caller)) {
            // The stream of a reactive run has the scope of the run, but not its guard.
            return Optional.of(Admission.ofCaller(term));
        } else if (caller == null || !caller.cleansUp()) {
            // Work of a term that is over must not go on with the token of a later term.
            term.requireValid(Duration.ZERO);
        } else if (term.remaining().isZero() && !LeaderOnlyMethods.listensFor(LeadershipLostEvent.class, method)) {
            return skip(method, annotation, candidate);
        }
        return Optional.of(candidate.admitWithin(term));
    }

    private Optional<Admission> skip(Method method, LeaderOnly annotation, ApplicationCandidate candidate) {
        if (annotation.required() || Calls.hasResult(method) || isCalledAtOnce(method)) {
            throw new NotLeaderException(method, candidate.name());
        } else if (annotation.guarded() && !candidate.knowsLeader()) {
            WITHOUT_LEADER.log("method=" + ClassUtils.getQualifiedMethodName(method));
        }
        return Optional.empty();
    }
}
