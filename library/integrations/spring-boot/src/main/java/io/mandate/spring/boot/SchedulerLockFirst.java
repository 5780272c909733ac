package io.mandate.spring.boot;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.spring.boot.internal.AsyncCalls;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.aop.support.AopUtils;

/**
 * Takes the {@code @SchedulerLock} of a {@link GuardedJob} before the job's transaction, and releases it after the
 * commit. ShedLock writes its lock in transactions of its own, which the job would refuse. The lock is reentrant, so
 * the call of the method passes it.
 */
final class SchedulerLockFirst {
    private SchedulerLockFirst() {}

    static void run(Object bean, Method method, Object[] arguments, Run run, RunWork work) throws Exception {
        for (Advisor each : bean instanceof Advised proxy ? proxy.getAdvisors() : new Advisor[0]) {
            Class<?> type = AopUtils.getTargetClass(bean);
            if (each.getClass().getPackageName().equals("net.javacrumbs.shedlock.spring.aop")
                    && each instanceof PointcutAdvisor lock
                    && lock.getPointcut().getMethodMatcher().matches(method, type)) {
                AtomicBoolean hasRun = new AtomicBoolean();
                MethodInterceptor guarded = call -> {
                    hasRun.set(true);
                    work.run(run);
                    return null;
                };
                AsyncCalls.proceed(
                        new ReflectiveMethodInvocation(
                                bean, bean, method, arguments, type, List.of(lock.getAdvice(), guarded)) {});
                if (!hasRun.get() && run.attempt() > 1) {
                    // Otherwise the slot would count as done, because its own failed attempt has kept the lock.
                    throw new IllegalStateException("the @SchedulerLock of job '" + run.job() + "' is held, perhaps"
                            + " from an earlier attempt; the slot is retried when the lock is free");
                }
                return;
            }
        }
        work.run(run);
    }
}
