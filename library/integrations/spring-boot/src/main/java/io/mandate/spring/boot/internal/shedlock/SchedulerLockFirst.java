package io.mandate.spring.boot.internal.shedlock;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.internal.calls.Invocations;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.aop.support.AopUtils;

/**
 * Takes the {@code @SchedulerLock} of a {@code GuardedJob} before the job's transaction, and releases it after the
 * commit. ShedLock writes its lock in transactions of its own, which the job would refuse. The lock is reentrant, so
 * ShedLock's own interception of the method's call succeeds. Thread-safe.
 *
 * <p>If the lock is already held, an instance with an older version of the application is normally running the slot, so
 * the run is skipped. But the job itself may still hold the lock, after a crash or because of {@code lockAtLeastFor}.
 * So a repeated attempt waits for the lock instead, and so does a slot that was already due when this instance last
 * took the lock. ShedLock does not tell who holds a lock, so a skipped slot may still be one that nobody has run, and
 * each is logged as a warning.
 */
public final class SchedulerLockFirst {
    private static final Logger LOG = LoggerFactory.getLogger(SchedulerLockFirst.class);
    private static final long POLL_MILLIS = 500;

    private final Object bean;
    private final Method method;
    private volatile Instant lastLocked = Instant.MIN;

    public SchedulerLockFirst(Object bean, Method method) {
        this.bean = bean;
        this.method = method;
    }

    /** Whether ShedLock intercepts the method. */
    public boolean exists() {
        return locks().findAny().isPresent();
    }

    private Stream<Object> locks() {
        Class<?> type = AopUtils.getTargetClass(bean);
        return Stream.of(bean instanceof Advised proxy ? proxy.getAdvisors() : new Advisor[0])
                .filter(each -> each.getClass().getPackageName().equals("net.javacrumbs.shedlock.spring.aop")
                        && each instanceof PointcutAdvisor lock
                        && lock.getPointcut().getMethodMatcher().matches(method, type))
                .map(Advisor::getAdvice);
    }

    public void run(Run run, Object[] arguments, RunWork work) throws Exception {
        Class<?> type = AopUtils.getTargetClass(bean);
        AtomicBoolean hasRun = new AtomicBoolean();
        MethodInterceptor guarded = call -> {
            hasRun.set(true);
            lastLocked = Instant.now();
            work.run(run);
            return null;
        };
        List<Object> chain = Stream.concat(locks(), Stream.of(guarded)).toList();
        boolean waits = run.attempt() > 1 || !run.slot().isAfter(lastLocked);
        for (boolean isFirst = true; !hasRun.get() && (isFirst || waits); isFirst = false) {
            if (!isFirst) {
                Thread.sleep(POLL_MILLIS);
            }
            Invocations.proceed(new ReflectiveMethodInvocation(bean, bean, method, arguments, type, chain) {});
            if (isFirst && waits && !hasRun.get()) {
                LOG.info("scheduler-lock-held job={} slot={}", LogText.word(run.job()), run.slot());
            }
        }
        if (!hasRun.get()) {
            LOG.warn(
                    "scheduler-lock-skips-slot job={} slot={} remedy=\"{}\"",
                    LogText.word(run.job()),
                    run.slot(),
                    "unless an older instance has run this slot, make up for it; then remove @SchedulerLock");
        }
    }
}
