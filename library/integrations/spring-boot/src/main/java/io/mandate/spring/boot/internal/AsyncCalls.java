package io.mandate.spring.boot.internal;

import io.mandate.election.job.GuardedRuns;
import io.mandate.election.spi.jdbc.CallerWarning;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.util.ReflectionUtils;

/**
 * Propagates the context of a guarded job to the tasks that it submits to Spring's executors and to the {@code @Async}
 * methods that it calls. Statements on those threads are thus attributed to the job, so that writes which bypass its
 * guard are detected.
 */
final class AsyncCalls {
    private static final String REST_OF_CALL = AsyncCalls.class.getName();

    private static final String DECORATOR = "taskDecorator";

    private static final CallerWarning NOT_FOLLOWED = new CallerWarning(
            AsyncCalls.class,
            "executor-not-followed",
            "with this version of Spring, a guarded job may not know the tasks that it gives to this executor",
            "upgrade Mandate, or use an @Async method");

    private AsyncCalls() {}

    static boolean areMadeBy(Advised proxy) {
        return !proxy.isFrozen() && Stream.of(proxy.getAdvisors()).anyMatch(AsyncAnnotationAdvisor.class::isInstance);
    }

    /** Spring has no getter for the decorator that the application may have set. */
    static void decorate(Object executor) {
        DirectFieldAccessor fields = new DirectFieldAccessor(executor);
        if (fields.getPropertyType(DECORATOR) == TaskDecorator.class) {
            TaskDecorator own = fields.getPropertyValue(DECORATOR) instanceof TaskDecorator set ? set : task -> task;
            fields.setPropertyValue(DECORATOR, (TaskDecorator) task -> handOverTask(own.decorate(task)));
        } else {
            NOT_FOLLOWED.log("type=" + executor.getClass().getName());
        }
    }

    /** Wraps a task with the job's context, unless it is comparable: a priority queue needs the original object. */
    private static Runnable handOverTask(Runnable task) {
        Callable<Object> plain = Executors.callable(task);
        Callable<Object> marked = GuardedRuns.handOver(plain);
        return marked == plain || task instanceof Comparable
                ? task
                : () -> {
                    try {
                        marked.call();
                    } catch (Exception failure) {
                        ReflectionUtils.rethrowRuntimeException(failure);
                    }
                };
    }

    /** The method's executor may be of any kind, so each of the call's two threads gets an interceptor. */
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
        ((ProxyMethodInvocation) call).setUserAttribute(REST_OF_CALL, GuardedRuns.handOver(() -> proceed(call)));
        return call.proceed();
    }

    private static @Nullable Object takeOver(MethodInvocation call) throws Exception {
        Object rest = Objects.requireNonNull(((ProxyMethodInvocation) call).getUserAttribute(REST_OF_CALL));
        return ((Optional<?>) ((Callable<?>) rest).call()).orElse(null);
    }

    /** Proceeds where no {@link Throwable} may be thrown. */
    static Optional<Object> proceed(MethodInvocation call) throws Exception {
        try {
            return Optional.ofNullable(call.proceed());
        } catch (Exception | Error failure) {
            throw failure;
        } catch (Throwable other) {
            throw new IllegalStateException(other);
        }
    }
}
