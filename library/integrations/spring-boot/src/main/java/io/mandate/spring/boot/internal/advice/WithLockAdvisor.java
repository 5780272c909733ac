package io.mandate.spring.boot.internal.advice;

import io.mandate.election.DistributedLock;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.LockHandle;
import io.mandate.election.LockMovedException;
import io.mandate.election.Term;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.run.Terms;
import io.mandate.election.spi.jdbc.ThreadScope;
import io.mandate.election.spi.retry.Causes;
import io.mandate.spring.boot.Elections;
import io.mandate.spring.boot.LockNotAcquiredException;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.WithLock;
import io.mandate.spring.boot.internal.annotations.AnnotationTexts;
import io.mandate.spring.boot.internal.calls.Admission;
import io.mandate.spring.boot.internal.calls.AdmissionAdvisor;
import io.mandate.spring.boot.internal.calls.CallerTransactions;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.calls.DeclaredTransactions;
import io.mandate.spring.boot.internal.calls.Gate;
import io.mandate.spring.boot.internal.calls.SharedAdmission;
import io.mandate.spring.boot.internal.checks.JobObserver;
import io.mandate.spring.boot.internal.jdbc.EarlierReads;
import io.mandate.spring.boot.internal.jdbc.LockFences;
import io.mandate.spring.boot.internal.jdbc.UnfencedLocks;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.MethodClassKey;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionException;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The Spring AOP advisor for {@link WithLock}. It derives the lock's name from the annotation and the call's arguments,
 * and runs the method while holding that lock.
 */
public final class WithLockAdvisor extends AdmissionAdvisor {
    private static final long serialVersionUID = 1L;

    private static final Duration TIMEOUT_MAX = Duration.ofDays(1);

    /** With a timeout of zero, how long the single attempt waits for the store's response. */
    private static final long TRY_SECONDS_MAX = 30;

    /** An annotation, parsed. */
    private record Lock(
            Method method,
            String name,
            Optional<Expression> key,
            Duration timeout,
            Optional<Duration> holdLimit,
            boolean isGuarded) {}

    /**
     * Identifies a lock. It includes the advisor, because two application contexts can have locks of the same name in
     * different stores.
     */
    private record Key(WithLockAdvisor context, String name) {}

    private final Calls calls;
    private final Supplier<Elections> elections;
    private final Supplier<Optional<JobObserver>> observer;
    private final SingletonSupplier<Optional<LockFences>> fences;
    private final Consumer<String> names;
    private final AnnotationTexts texts;
    private final Map<MethodClassKey, Lock> locks = new ConcurrentHashMap<>();

    /**
     * @param fences gives the guard of locks, if the application has a database
     * @param names receives the name in each annotation before its first lock is built
     */
    public WithLockAdvisor(
            ObjectProvider<Elections> elections,
            ObjectProvider<JobObserver> observers,
            Supplier<Optional<LockFences>> fences,
            Consumer<String> names,
            AnnotationTexts texts,
            Calls calls) {
        this.calls = calls;
        this.fences = SingletonSupplier.of(fences);
        this.names = names;
        this.elections = SingletonSupplier.of(elections::getObject);
        this.observer = SingletonSupplier.of(() -> observers.stream().findFirst());
        this.texts = texts;
        setAdvice((MethodInterceptor) this::invoke);
        // Run after @LeaderOnly, so a follower takes no lock, and before the transaction, so the lock outlasts it.
        setOrder(ORDER + 1);
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        return annotation(method, type) != null;
    }

    public static @Nullable WithLock annotation(Method called, Class<?> type) {
        return AnnotationUtils.isCandidateClass(type, WithLock.class)
                ? AnnotatedElementUtils.findMergedAnnotation(
                        AopUtils.getMostSpecificMethod(called, type), WithLock.class)
                : null;
    }

    /**
     * Validates a method's annotation at startup, and throws if it cannot work.
     *
     * @return the name of the method's lock, or empty if that name depends on a key
     */
    public Optional<String> check(Method method, Class<?> type) {
        try {
            Lock lock = lock(method, type);
            open(lock, lock.name + (lock.key.isPresent() ? "/" + LockKeys.LONGEST : ""))
                    .closeAsync();
            requireGuard(lock);
            return Optional.of(lock.name).filter(name -> lock.key.isEmpty());
        } catch (IllegalArgumentException | ExpressionException refused) {
            throw new MandateConfigurationException(
                    refused, "Correct @WithLock on " + ClassUtils.getQualifiedMethodName(method) + ".");
        }
    }

    private void requireGuard(Lock lock) {
        try {
            fencesOf(lock).ifPresent(present -> present.check());
        } catch (IllegalArgumentException refused) {
            throw new MandateConfigurationException(
                    refused,
                    "Correct that, or set @WithLock(guarded = false) on "
                            + ClassUtils.getQualifiedMethodName(lock.method) + ".");
        }
    }

    private Optional<LockFences> fencesOf(Lock lock) {
        return lock.isGuarded ? fences.obtain() : Optional.empty();
    }

    private Lock lock(Method called, Class<?> type) {
        MethodClassKey key = new MethodClassKey(called, type);
        Lock known = locks.get(key);
        if (known == null) {
            known = parse(
                    AopUtils.getMostSpecificMethod(called, type), Objects.requireNonNull(annotation(called, type)));
            names.accept(known.name);
            locks.put(key, known);
        }
        return known;
    }

    private Lock parse(Method method, WithLock annotation) {
        Duration timeout = texts.duration("timeout", annotation.timeout())
                .filter(given -> !given.isNegative() && given.compareTo(TIMEOUT_MAX) <= 0)
                .orElseThrow(() -> new IllegalArgumentException(
                        "timeout '" + annotation.timeout() + "' is not between 0s and a day"));
        if (annotation.name().matches("(?s).*#\\{.*#\\w.*")) {
            throw new IllegalArgumentException(
                    "the name '" + annotation.name() + "' cannot use arguments: use them in the key");
        }
        return new Lock(
                method,
                texts.resolve(annotation.name()),
                Optional.of(annotation.key()).filter(StringUtils::hasText).map(key -> LockKeys.parse(key, method)),
                timeout,
                texts.duration("holdLimit", annotation.holdLimit()),
                annotation.guarded());
    }

    private DistributedLock open(Lock lock, String name) {
        // The settings under mandate.elections are looked up by the lock's name without its key.
        ElectionBuilder builder = elections.get().named(lock.name).name(name);
        lock.holdLimit.ifPresent(builder::holdLimit);
        return builder.lock();
    }

    private @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object bean = Objects.requireNonNull(call.getThis());
        Lock lock = lock(call.getMethod(), AopUtils.getTargetClass(bean));
        String name = lock.name
                + lock.key.map(key -> "/" + key(lock, key, bean, call)).orElse("");

        EarlierReads reads = Calls.JDBC && !lock.isGuarded && !isHeld(name) ? new EarlierReads() : null;
        boolean followsReads = reads != null && followsReads(call);
        Object result = calls.proceed(call, gate(lock, name, call));
        boolean isUnfenced = reads != null && !reads.areFenced();
        if (isUnfenced && !DeclaredTransactions.isReadOnly(call)) {
            UnfencedLocks.add(lock.name);
        }
        String stale = isUnfenced && followsReads ? ClassUtils.getQualifiedMethodName(lock.method) : null;
        if (stale != null) {
            EarlierReads.warnOf(stale);
        }
        observer.get().ifPresent(test -> test.locked(name, stale));
        return result;
    }

    private Gate gate(Lock lock, String name, MethodInvocation call) {
        return new Gate() {
            @Override
            public CompletableFuture<Optional<Admission>> admit(Terms caller, CallerTransactions transactions) {
                return WithLockAdvisor.this.admit(lock, name, caller, transactions);
            }

            @Override
            public ThreadScope guard(Term term) {
                Optional<LockFences> guard = fencesOf(lock);
                if (guard.isEmpty()) {
                    return ThreadScope.NONE;
                }
                CallerTransactions ofCaller = Calls.transactionsOfThread();
                return guard.get()
                        .enter(
                                term,
                                !ofCaller.active().isEmpty() && !DeclaredTransactions.leavesCaller(call),
                                !calls.within(call, ofCaller).active().isEmpty());
            }
        };
    }

    /** Whether this thread or one of its transactions has the lock already. */
    private boolean isHeld(String name) {
        return RunContext.current().terms().of(name).isPresent()
                || Calls.transactionsOfThread().open().stream().anyMatch(each -> each.has(new Key(this, name)));
    }

    /** Whether the method may see stale data, through a snapshot or JPA entities that its thread already has. */
    private static boolean followsReads(MethodInvocation call) {
        return !Calls.isDeferred(call.getMethod())
                && (Calls.transactionsOfThread().active().isEmpty() || !DeclaredTransactions.leavesCaller(call))
                && EarlierReads.exist();
    }

    private static String key(Lock lock, Expression key, Object bean, MethodInvocation call) {
        try {
            return LockKeys.of(key.getValue(
                    new MethodBasedEvaluationContext(bean, lock.method, call.getArguments(), LockKeys.NAMES)));
        } catch (IllegalArgumentException | ExpressionException refused) {
            throw new IllegalArgumentException(
                    "the key '" + key.getExpressionString() + "' of @WithLock on "
                            + ClassUtils.getQualifiedMethodName(lock.method)
                            + " names no lock: " + refused.getMessage(),
                    refused);
        }
    }

    private CompletableFuture<Optional<Admission>> admit(
            Lock lock, String name, Terms caller, CallerTransactions transactions) {
        Optional<Term> held = caller.of(name);
        if (held.isPresent()) {
            held.get().requireValid(Duration.ZERO);
            return CompletableFuture.completedFuture(held.map(Admission::ofCaller));
        }
        Key key = new Key(this, name);
        DistributedLock opened = open(lock, name);
        CompletableFuture<Admission> admitted =
                transactions.lock(key, lock.timeout, timeout -> acquire(lock, opened, key, timeout));
        return admitted.handle((admission, failure) -> {
            if (failure != null) {
                if (Causes.unwrap(failure) instanceof LockMovedException moved) {
                    throw new LockNotAcquiredException(
                            ClassUtils.getQualifiedMethodName(lock.method) + " did not get the " + moved.getMessage(),
                            moved);
                }
                throw new LockNotAcquiredException(
                        ClassUtils.getQualifiedMethodName(lock.method) + " did not get the lock " + name + " within "
                                + lock.timeout
                                + ": another call holds it, or the store does not answer; try again later. Calls that"
                                + " wait within transactions can also take all connections from the lock's holder",
                        Causes.unwrap(failure));
            }
            return Optional.of(admission);
        });
    }

    /**
     * Acquires the lock in the store. The lock object is not closed afterwards, so that the next call can reuse its
     * lease.
     */
    private static CompletableFuture<Admission> acquire(Lock lock, DistributedLock opened, Key key, Duration timeout) {
        CompletableFuture<LockHandle> acquired = timeout.isZero()
                ? opened.tryAcquireAsync().orTimeout(TRY_SECONDS_MAX, TimeUnit.SECONDS)
                : opened.acquireAsync().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        return acquired.thenApply(handle ->
                SharedAdmission.of(key, new Admission(handle.term(), handle::unlock), lock.holdLimit.isPresent()));
    }
}
