package io.mandate.spring.boot.internal.shedlock;

import io.mandate.election.Term;
import io.mandate.shedlock.MandateLockProvider;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/** Finds the locks of Mandate's provider for ShedLock. */
public final class ProviderLocks {
    /** The name of ShedLock's annotation. */
    public static final String SCHEDULER_LOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

    /** Whether Mandate's provider for ShedLock is on the class path. */
    public static final boolean HAS_PROVIDER =
            ClassUtils.isPresent("io.mandate.shedlock.MandateLockProvider", ProviderLocks.class.getClassLoader());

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
}
