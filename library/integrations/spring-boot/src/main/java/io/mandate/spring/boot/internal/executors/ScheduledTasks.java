package io.mandate.spring.boot.internal.executors;

import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.spring.boot.internal.calls.Invocations;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.Trigger;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The advice on a scheduler's proxy, which tells the session guard what the scheduler's task decorator cannot see.
 *
 * <ul>
 *   <li>A task that is to be repeated outlives the run, so with the run's guard it would be refused after the next
 *       change of leader. The decorator sees the first execution of a cron task as a task that runs once.
 *   <li>{@code SimpleAsyncTaskScheduler} decorates a delayed task only when it is due, and on its own thread.
 * </ul>
 */
final class ScheduledTasks extends StaticMethodMatcherPointcut {
    private static final String SPRING = "org.springframework.";
    private static final List<String> SCHEDULING = List.of("schedule", "scheduleAtFixedRate", "scheduleWithFixedDelay");

    /** The class of the task that this thread is scheduling, which the scheduler hides from its decorator. */
    private static final ThreadLocal<@Nullable Class<?>> KIND = new ThreadLocal<>();

    private ScheduledTasks() {}

    /**
     * Returns the class of the task that this thread is scheduling, or one class for all tasks that no proxy has seen.
     */
    static Class<?> kindOfTask() {
        return Objects.requireNonNullElse(KIND.get(), Runnable.class);
    }

    private static @Nullable Object schedule(MethodInvocation call) throws Throwable {
        Method method = call.getMethod();
        if (!method.getName().equals("schedule")
                || List.of(method.getParameterTypes()).contains(Trigger.class)) {
            return Unguarded.call(() -> Invocations.proceed(call)).orElse(null);
        }
        if (!SessionGuard.isActive() || !(call.getArguments()[0] instanceof Runnable task)) {
            return call.proceed();
        } else if (call.getThis() instanceof SimpleAsyncTaskExecutor scheduler
                && call.getArguments()[1] instanceof Instant due) {
            return scheduleGuarded(call, task, due, AsyncCalls.awaitedFor(scheduler));
        }
        KIND.set(task.getClass());
        try {
            return call.proceed();
        } finally {
            KIND.remove();
        }
    }

    private static @Nullable Object scheduleGuarded(
            MethodInvocation call, Runnable task, Instant due, Duration awaitedFor) throws Throwable {
        CompletableFuture<Future<?>> scheduled = new CompletableFuture<>();
        TaskSubmission submission = new TaskSubmission(
                task.getClass(),
                Duration.between(Instant.now(), due),
                () -> scheduled.isDone()
                        && (scheduled.isCancelled() || scheduled.join().isCancelled()),
                awaitedFor);
        call.getArguments()[0] = AsyncCalls.handedOver(task, once -> SessionGuard.handOver(once, submission));
        try {
            Object future = call.proceed();
            if (future instanceof Future<?> accepted) {
                scheduled.complete(accepted);
            }
            return future;
        } finally {
            // This has an effect only if the scheduler has rejected the task.
            scheduled.cancel(false);
        }
    }

    /** Returns the scheduler with the advice, or as it is if its class cannot have a proxy. */
    static Object advised(Object scheduler) {
        DefaultPointcutAdvisor advisor =
                new DefaultPointcutAdvisor(new ScheduledTasks(), (MethodInterceptor) ScheduledTasks::schedule);
        if (scheduler instanceof Advised proxy && !proxy.isFrozen()) {
            proxy.addAdvisor(advisor);
            return scheduler;
        } else if (!canBeExtended(ClassUtils.getUserClass(scheduler))) {
            return scheduler;
        }
        ProxyFactory proxy = new ProxyFactory(scheduler);
        proxy.setProxyTargetClass(true);
        proxy.addAdvisor(advisor);
        Object advised = proxy.getProxy();
        // Spring's final methods, such as getConcurrencyLimit, run on the proxy and read its fields.
        ReflectionUtils.doWithFields(
                scheduler.getClass(),
                field -> {
                    ReflectionUtils.makeAccessible(field);
                    field.set(advised, field.get(scheduler));
                },
                field -> !Modifier.isStatic(field.getModifiers())
                        && field.getDeclaringClass().getName().startsWith(SPRING)
                        && field.getDeclaringClass().isInstance(advised));
        return advised;
    }

    /** A final method and the reader of a field would use the proxy's own fields, which are empty. */
    private static boolean canBeExtended(Class<?> type) {
        int hidden = Modifier.PRIVATE | Modifier.STATIC;
        return (type.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE)) == 0
                && Stream.<Class<?>>iterate(type, own -> !own.getName().startsWith(SPRING), Class::getSuperclass)
                        .flatMap(own -> Stream.<Member>concat(
                                Stream.of(own.getDeclaredFields()).filter(field -> !field.isSynthetic()),
                                Stream.of(own.getDeclaredMethods())
                                        .filter(method -> Modifier.isFinal(method.getModifiers()))))
                        .allMatch(member -> (member.getModifiers() & hidden) != 0);
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        return SCHEDULING.contains(method.getName()) && method.getParameterCount() > 0;
    }
}
