package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.Term;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.CallerWarning;
import io.mandate.election.spi.retry.LogText;
import io.mandate.shedlock.MandateLockProvider;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.AsyncCalls;
import io.mandate.spring.boot.internal.SessionGuarding;
import io.mandate.spring.boot.internal.SessionGuards;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.LockProvider;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Runs each {@code @SchedulerLock} method under a {@link SessionGuard}, with the term of the lock that ShedLock has
 * just taken. Thread-safe.
 *
 * <p>The advisors of ShedLock and of {@code @Transactional} have the same order by default. If the transaction were the
 * outer advice, it would borrow its connection before there is a term, and commit after the lock's release. So this
 * post-processor arranges each proxy as lock, guard, transaction.
 */
final class GuardedSchedulerLocks implements BeanPostProcessor, SmartInitializingSingleton {
    static final String ANNOTATION = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

    private static final Logger LOG = LoggerFactory.getLogger(GuardedSchedulerLocks.class);

    private static final String SHEDLOCKS_PROVIDERS = "net.javacrumbs.shedlock.provider.";
    private static final String SHEDLOCKS_ADVISORS = "net.javacrumbs.shedlock.spring.aop";

    private static final boolean HAS_PROVIDER = ClassUtils.isPresent(
            "io.mandate.shedlock.MandateLockProvider", GuardedSchedulerLocks.class.getClassLoader());

    private static final CallerWarning OTHER_PROVIDER = new CallerWarning(
            GuardedSchedulerLocks.class,
            "scheduler-lock-not-guarded",
            "its lock has no fencing token, so a replaced holder can commit",
            "add mandate-shedlock, and remove your LockProvider bean or use MigratingLockProvider");

    private static final CallerWarning IN_TRANSACTION = new CallerWarning(
            GuardedSchedulerLocks.class,
            "scheduler-lock-in-transaction",
            "the caller's transaction has its connection from before the lock, so a replaced holder can commit it",
            "call the method outside a transaction");

    private final BeanFactory beans;
    private volatile boolean hasLockedMethod;

    GuardedSchedulerLocks(BeanFactory beans) {
        this.beans = beans;
    }

    /** The guard's advice. Its type identifies the guard among a proxy's advisors. */
    private record Guarding(BeanFactory beans) implements MethodInterceptor {
        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            Optional<Term> term = termOfLock();
            if (!SessionGuard.isActive()) {
                String place = "method=" + ClassUtils.getQualifiedMethodName(call.getMethod());
                if (term.isEmpty()) {
                    OTHER_PROVIDER.log(place);
                } else if (TransactionSynchronizationManager.isActualTransactionActive()) {
                    IN_TRANSACTION.log(place);
                }
            }
            return term.isEmpty() ? call.proceed() : proceedIn(term.get(), call);
        }

        private @Nullable Object proceedIn(Term term, MethodInvocation call) throws Exception {
            SessionGuard guard = beans.getBean(SessionGuards.class).guard();
            try {
                return guard.callWithinLock(term, () -> AsyncCalls.proceed(call))
                        .orElse(null);
            } catch (Exception failure) {
                // Log that the lock had expired. If the next holder has ended the session, the failure itself looks
                // like any lost connection.
                if (term.remaining().isZero()) {
                    LOG.warn(
                            "scheduler-lock-run-failed-late election={} token={}",
                            LogText.word(term.election()),
                            term.token());
                }
                throw failure;
            }
        }
    }

    /**
     * Returns the guard's advisor. It must be a bean, so that Spring proxies the annotated beans in each of ShedLock's
     * interception modes.
     */
    static Advisor advisor(BeanFactory beans, @Nullable ClassLoader classes) {
        Class<? extends Annotation> lock =
                ClassUtils.resolveClassName(ANNOTATION, classes).asSubclass(Annotation.class);
        return new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, lock, true), new Guarding(beans));
    }

    private static Optional<Term> termOfLock() {
        try {
            return HAS_PROVIDER ? Optional.of(MandateLockProvider.currentTerm()) : Optional.empty();
        } catch (IllegalStateException ofAnotherProvider) {
            return Optional.empty();
        }
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && indexOf(proxy, GuardedSchedulerLocks::isGuard) >= 0) {
            hasLockedMethod = true;
            int transaction = indexOf(proxy, BeanFactoryTransactionAttributeSourceAdvisor.class::isInstance);
            int lock = indexOf(proxy, GuardedSchedulerLocks::isLock);
            if (transaction >= 0 && lock > transaction) {
                move(proxy, lock, transaction);
            }
            int guard = indexOf(proxy, GuardedSchedulerLocks::isGuard);
            lock = indexOf(proxy, GuardedSchedulerLocks::isLock);
            if (lock >= 0) {
                move(proxy, guard, guard < lock ? lock : lock + 1);
            } else if (transaction >= 0 && guard > transaction) {
                move(proxy, guard, transaction);
            }
        }
        return bean;
    }

    private static boolean isGuard(Advisor advisor) {
        return advisor instanceof DefaultPointcutAdvisor && advisor.getAdvice() instanceof Guarding;
    }

    private static boolean isLock(Advisor advisor) {
        return advisor.getClass().getPackageName().equals(SHEDLOCKS_ADVISORS);
    }

    private static int indexOf(Advised proxy, Predicate<Advisor> wanted) {
        List<Advisor> advisors = List.of(proxy.getAdvisors());
        return IntStream.range(0, advisors.size())
                .filter(index -> wanted.test(advisors.get(index)))
                .findFirst()
                .orElse(-1);
    }

    private static void move(Advised proxy, int from, int to) {
        Advisor moved = proxy.getAdvisors()[from];
        proxy.removeAdvisor(from);
        proxy.addAdvisor(to, moved);
    }

    @Override
    public void afterSingletonsInstantiated() {
        try {
            if (hasLockedMethod) {
                beans.getBean(SessionGuards.class).check();
                warnOfOtherProviders();
            }
        } catch (IllegalArgumentException refused) {
            throw new MandateConfigurationException(
                    refused, "Correct that, or remove " + SessionGuarding.ALL_JOBS + ".");
        }
    }

    /**
     * Warns at startup of lock providers that cannot be guarded, because a nightly job would warn only at night. A
     * provider that is not ShedLock's own may wrap Mandate's provider, so it is checked only when a job runs.
     */
    private void warnOfOtherProviders() {
        beans.getBeanProvider(LockProvider.class).stream()
                .map(provider -> provider.getClass().getName())
                .filter(type -> !HAS_PROVIDER || type.startsWith(SHEDLOCKS_PROVIDERS))
                .forEach(type -> OTHER_PROVIDER.log("provider=" + type));
    }
}
