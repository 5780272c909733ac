package io.mandate.spring.boot.internal.executors;

import io.mandate.election.internal.run.ExecutorCalls;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.ClassUtils;

/** Puts a proxy before an executor that takes no task decorator, if that keeps its type and its behaviour. */
final class ExecutorProxies {
    /** Spring can extend these classes, but not the JDK's own. They are never instantiated. */
    static class Pool extends ThreadPoolExecutor {
        Pool() {
            super(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
        }
    }

    static class ScheduledPool extends ScheduledThreadPoolExecutor {
        ScheduledPool() {
            super(0);
        }
    }

    private ExecutorProxies() {}

    /** Returns the proxy, or else the executor itself. */
    static Executor follow(Executor executor) {
        Class<?> type = executor.getClass();
        ProxyFactory factory = new ProxyFactory();
        if (executor instanceof ThreadPoolExecutor pool) {
            // The hooks of a subclass and the comparator of a queue may expect their own class of tasks.
            if ((type != ThreadPoolExecutor.class && type != ScheduledThreadPoolExecutor.class)
                    || pool.getQueue() instanceof PriorityBlockingQueue) {
                return executor;
            }
            factory.setTargetClass(type == ThreadPoolExecutor.class ? Pool.class : ScheduledPool.class);
            factory.setProxyTargetClass(true);
        } else if (executor instanceof ForkJoinPool || executor instanceof TaskScheduler) {
            return executor;
        } else if (type.isHidden() || (isOfJdk(type) && !Modifier.isPublic(type.getModifiers()))) {
            factory.setInterfaces(ClassUtils.getAllInterfacesForClass(type));
        } else if (!isOfJdk(type) && !AopUtils.isAopProxy(executor) && hasOnlyMethodsToOverride(type)) {
            factory.setTargetClass(type);
            factory.setProxyTargetClass(true);
        } else {
            return executor;
        }
        ExecutorCalls calls = new ExecutorCalls(executor);
        factory.addInterface(ExecutorCalls.Followed.class);
        factory.addAdvice((MethodInterceptor) call -> call.getMethod().getName().equals("newTaskFor")
                        && isOfJdk(call.getMethod().getDeclaringClass())
                ? newTaskFor(call.getArguments())
                : calls.call(call.getMethod(), call.getArguments()));
        factory.setOpaque(true);
        return (Executor) factory.getProxy();
    }

    /** {@code ExecutorCompletionService} calls this protected method, which the JDK lets nobody forward. */
    private static FutureTask<?> newTaskFor(@Nullable Object[] arguments) {
        Object task = Objects.requireNonNull(arguments[0]);
        return arguments.length == 1
                ? new FutureTask<>((Callable<?>) task)
                : new FutureTask<>((Runnable) task, arguments[1]);
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getModule() == Executor.class.getModule();
    }

    private static boolean hasOnlyMethodsToOverride(Class<?> type) {
        return FollowedSchedulers.canBeExtended(type, own -> own != Object.class);
    }
}
