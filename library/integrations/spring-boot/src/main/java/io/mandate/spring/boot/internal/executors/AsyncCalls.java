package io.mandate.spring.boot.internal.executors;

import io.mandate.election.internal.run.ExecutorCalls;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.spring.boot.internal.calls.Invocations;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Propagates the context of a job with a guard to the tasks that it submits to Spring's executors and to the
 * {@code @Async} methods that it calls. A {@link SessionGuard} then guards their connections, and a {@code @GuardedJob}
 * refuses their writes.
 */
public final class AsyncCalls {
    private static final String REST_OF_CALL = AsyncCalls.class.getName();

    private static final String DECORATOR = "taskDecorator";

    /** While this thread submits an {@code @Async} call: whether its executor has handed the guard over too. */
    private static final ThreadLocal<@Nullable AtomicBoolean> IS_DECORATED = new ThreadLocal<>();

    private static final CallerWarning NOT_FOLLOWED = new CallerWarning(
            AsyncCalls.class,
            "executor-not-followed",
            "with this version of Spring, a job with a guard may not know the tasks that it gives to this executor",
            "upgrade Mandate, or use an @Async method");

    private AsyncCalls() {}

    /**
     * Whether Spring runs the method asynchronously. This inspects the proxy's advisors, because {@code @Async} may be
     * on the class or an interface, and the application may use an annotation of its own instead.
     */
    public static boolean isAsynchronous(Object bean, Method method) {
        Class<?> type = AopUtils.getTargetClass(bean);
        return bean instanceof Advised proxy
                && Stream.of(proxy.getAdvisors())
                        .anyMatch(advisor -> advisor.getAdvice() instanceof AsyncExecutionInterceptor
                                && advisor instanceof PointcutAdvisor async
                                && async.getPointcut().getClassFilter().matches(type)
                                && async.getPointcut().getMethodMatcher().matches(method, type));
    }

    static boolean areMadeBy(Advised proxy) {
        return !proxy.isFrozen() && Stream.of(proxy.getAdvisors()).anyMatch(AsyncAnnotationAdvisor.class::isInstance);
    }

    /** Adds a task decorator to an executor that takes one. */
    static void decorateIfKnown(Object executor) {
        switch (executor) {
            case ThreadPoolTaskExecutor _ -> decorate(executor);
            case SimpleAsyncTaskExecutor _ when !(executor instanceof TaskScheduler) -> decorate(executor);
            case ConcurrentTaskExecutor _ ->
                Optional.ofNullable(new DirectFieldAccessor(executor).getPropertyValue("adaptedExecutor"))
                        .ifPresent(AsyncCalls::decorateIfKnown);
            case TaskExecutorAdapter _ -> decorate(executor);
            default -> {}
        }
    }

    /** Whether {@link #decorateIfKnown} or {@link FollowedSchedulers} sees to an executor of this kind. */
    static boolean isKnown(Object executor) {
        return executor instanceof ThreadPoolTaskExecutor
                || executor instanceof SimpleAsyncTaskExecutor
                || executor instanceof ConcurrentTaskExecutor
                || executor instanceof TaskExecutorAdapter
                || executor instanceof ThreadPoolTaskScheduler;
    }

    /** Adds a task decorator to a scheduler. Returns false if it takes none. */
    static boolean decorateScheduler(Object scheduler) {
        Duration awaitedFor = awaitedFor(scheduler);
        return addDecorator(scheduler, (given, task) -> inScheduler(given, task, awaitedFor));
    }

    static boolean hasDecorator(Object executor) {
        DirectFieldAccessor fields = new DirectFieldAccessor(executor);
        return fields.isReadableProperty(DECORATOR) && fields.getPropertyValue(DECORATOR) != null;
    }

    /** Wraps a scheduler's task, unless it is periodic, for the reason that {@link ScheduledTasks} gives. */
    private static Runnable inScheduler(Runnable given, Runnable task, Duration awaitedFor) {
        if (!(given instanceof RunnableScheduledFuture<?> scheduled)) {
            return handedOver(task, now -> SessionGuard.handOver(now, TaskSubmission.undelayed(awaitedFor)));
        }
        Duration delay = Duration.ofNanos(scheduled.getDelay(TimeUnit.NANOSECONDS));
        TaskSubmission submission =
                new TaskSubmission(ScheduledTasks.kindOfTask(), delay, scheduled::isCancelled, awaitedFor);
        return scheduled.isPeriodic() ? task : handedOver(task, once -> SessionGuard.handOver(once, submission));
    }

    /** Returns how long an executor is set to await its termination, which Spring offers no getter for. */
    static Duration awaitedFor(Object executor) {
        DirectFieldAccessor fields = new DirectFieldAccessor(executor);
        return Stream.of("awaitTerminationMillis", "taskTerminationTimeout")
                .filter(name -> fields.getPropertyType(name) == long.class)
                .map(name -> Duration.ofMillis((Long) Objects.requireNonNull(fields.getPropertyValue(name))))
                .findFirst()
                .orElse(Duration.ZERO);
    }

    /** Makes an executor propagate both a {@code @GuardedJob} and a {@link SessionGuard} to its tasks. */
    static void decorate(Object executor) {
        TaskSubmission submission = TaskSubmission.undelayed(awaitedFor(executor));
        if (!addDecorator(executor, (given, task) -> inQueue(task, work -> FrameworkJobs.handOver(work, submission)))) {
            NOT_FOLLOWED.log("type=" + executor.getClass().getName());
        }
    }

    /**
     * Wraps the decorator that the application may have set, which is read by reflection because Spring has no getter.
     * Returns false if the executor takes no decorator.
     *
     * @param outer gets the task as the executor has it, and as the application has decorated it
     */
    private static boolean addDecorator(Object executor, BinaryOperator<Runnable> outer) {
        DirectFieldAccessor fields = new DirectFieldAccessor(executor);
        if (fields.getPropertyType(DECORATOR) != TaskDecorator.class) {
            return false;
        }
        TaskDecorator own = fields.getPropertyValue(DECORATOR) instanceof TaskDecorator set ? set : task -> task;
        fields.setPropertyValue(DECORATOR, (TaskDecorator) task -> outer.apply(task, own.decorate(task)));
        return true;
    }

    /**
     * Wraps a task so that it runs under the current job's guard. A {@link Comparable} task stays unwrapped and causes
     * a warning, because a priority queue needs the original object.
     */
    private static Runnable inQueue(Runnable task, UnaryOperator<Callable<Object>> handOver) {
        Runnable wrapped = handedOver(task, handOver);
        return wrapped != task && ExecutorCalls.mustStay(task) ? task : wrapped;
    }

    static Runnable handedOver(Runnable task, UnaryOperator<Callable<Object>> handOver) {
        HandedOverTask handed = new HandedOverTask(Executors.callable(task), handOver);
        if (!handed.isGuarded()) {
            return task;
        }
        Optional.ofNullable(IS_DECORATED.get()).ifPresent(ofAsyncCall -> ofAsyncCall.set(true));
        return handed;
    }

    /**
     * Stops a hand-over from waiting for the tasks that a pool has rejected by an exception. Other policies of
     * rejection may still run the task.
     */
    static void forgetRejected(ThreadPoolTaskExecutor executor) {
        ThreadPoolExecutor pool;
        try {
            // A mock has no pool.
            pool = executor.getThreadPoolExecutor();
        } catch (IllegalStateException notInitialized) {
            return;
        }
        if (pool != null && pool.getRejectedExecutionHandler().getClass() == ThreadPoolExecutor.AbortPolicy.class) {
            pool.setRejectedExecutionHandler(new ThreadPoolExecutor.AbortPolicy() {
                @Override
                public void rejectedExecution(Runnable task, ThreadPoolExecutor full) {
                    if (task instanceof HandedOverTask handed) {
                        handed.forget();
                    }
                    super.rejectedExecution(task, full);
                }
            });
        }
    }

    /**
     * Propagates the guards to {@code @Async} methods. Their executor may be of any kind, so one interceptor runs on
     * the calling thread and another on the executor's thread.
     */
    static void follow(Advised proxy) {
        for (Advisor each : proxy.getAdvisors()) {
            if (each instanceof AsyncAnnotationAdvisor async) {
                int position = proxy.indexOf(async);
                proxy.addAdvisor(position + 1, new DefaultPointcutAdvisor(async.getPointcut(), (MethodInterceptor)
                        AsyncCalls::takeOver));
                proxy.addAdvisor(position, new DefaultPointcutAdvisor(async.getPointcut(), (MethodInterceptor)
                        AsyncCalls::handOver));
            }
        }
    }

    private static @Nullable Object handOver(MethodInvocation call) throws Throwable {
        HandedOverTask rest = new HandedOverTask(() -> Invocations.proceed(call), FrameworkJobs::handOver);
        ((ProxyMethodInvocation) call).setUserAttribute(REST_OF_CALL, rest);
        AtomicBoolean outer = IS_DECORATED.get();
        AtomicBoolean isDecorated = new AtomicBoolean();
        IS_DECORATED.set(isDecorated);
        boolean isQueued = false;
        try {
            Object result = call.proceed();
            isQueued = true;
            return result;
        } finally {
            IS_DECORATED.set(outer);
            // A cancelled call never reaches its second interceptor, but the executor's decorator still runs.
            if (!isQueued || isDecorated.get()) {
                rest.forget();
            }
        }
    }

    private static @Nullable Object takeOver(MethodInvocation call) throws Exception {
        Object rest = Objects.requireNonNull(((ProxyMethodInvocation) call).getUserAttribute(REST_OF_CALL));
        return ((Optional<?>) ((HandedOverTask) rest).call()).orElse(null);
    }
}
