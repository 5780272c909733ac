package io.mandate.spring.boot.internal.shedlock;

import io.mandate.election.Term;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.retry.LogText;
import io.mandate.shedlock.MandateLockProvider;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Finds the locks of Mandate's provider for ShedLock, and warns of those that the guard misses. */
public final class ProviderLocks {
    /** The name of ShedLock's annotation. */
    public static final String SCHEDULER_LOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

    /** Whether Mandate's provider for ShedLock is on the class path. */
    public static final boolean HAS_PROVIDER =
            ClassUtils.isPresent("io.mandate.shedlock.MandateLockProvider", ProviderLocks.class.getClassLoader());

    private static final CallerWarning LOCK_IN_CODE = new CallerWarning(
            ProviderLocks.class,
            "lock-in-code-not-guarded",
            "the guard covers only @SchedulerLock methods, so a replaced holder of this lock can commit",
            "use that annotation, or run the work in"
                    + " SessionGuard.on().callWithinLock(MandateLockProvider.currentTerm(), …)");

    private static final CallerWarning LOCK_IN_TRANSACTION = new CallerWarning(
            ProviderLocks.class,
            "lock-in-transaction-not-guarded",
            "the transaction has its connection from before the lock, so a replaced holder can commit it",
            "take the lock outside any transaction");

    private ProviderLocks() {}

    /** Whether ShedLock's advice is around a method of a bean. */
    public static boolean intercepts(Object bean, Method method) {
        return bean instanceof Advised proxy
                && Stream.of(proxy.getAdvisors())
                        .anyMatch(each -> isOfShedLock(each)
                                && each instanceof PointcutAdvisor lock
                                && lock.getPointcut()
                                        .getMethodMatcher()
                                        .matches(method, AopUtils.getTargetClass(bean)));
    }

    static boolean isOfShedLock(Advisor advisor) {
        return advisor.getClass().getPackageName().equals("net.javacrumbs.shedlock.spring.aop");
    }

    /** Returns the term of the lock that this thread has taken from Mandate's provider for ShedLock. */
    public static Optional<Term> termOfLock() {
        return HAS_PROVIDER ? MandateLockProvider.findCurrentTerm() : Optional.empty();
    }

    /** Warns if this thread, which is about to borrow a connection, holds a lock of ShedLock and has no guard. */
    public static void warnOfLockInCode() {
        termOfLock()
                // A lock that was left to expire stays with its thread, which has gone on to other work.
                .filter(term -> !term.remaining().isZero() && !SessionGuard.isActive() && !Unguarded.isDeclared())
                .ifPresent(term -> LOCK_IN_CODE.log("election=" + LogText.word(term.election())));
    }

    /** Returns the post-processor that applies {@link #watchIfProvider} if the properties ask for the guard. */
    public static BeanPostProcessor watcher(boolean isOn) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (isOn) {
                    watchIfProvider(bean);
                }
                return bean;
            }
        };
    }

    /** Makes a bean, if it is Mandate's provider, warn of each lock that is taken within an unguarded transaction. */
    private static void watchIfProvider(Object bean) {
        if (HAS_PROVIDER && bean instanceof MandateLockProvider provider) {
            provider.observeWith(term -> {
                if (TransactionSynchronizationManager.isActualTransactionActive()
                        && !SessionGuard.isActive()
                        && !Unguarded.isDeclared()) {
                    LOCK_IN_TRANSACTION.log("election=" + LogText.word(term.election()));
                }
            });
        }
    }
}
