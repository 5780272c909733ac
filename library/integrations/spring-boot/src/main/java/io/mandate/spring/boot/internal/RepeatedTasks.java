package io.mandate.spring.boot.internal;

import io.mandate.election.job.Unguarded;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.scheduling.Trigger;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps the session guard from the tasks that a job gives to a scheduler for repetition. Such a task outlives the run,
 * so with the run's guard it would be refused after the next change of leader. The scheduler needs a proxy for that,
 * because its task decorator sees the first execution of a cron task as a task that runs once.
 */
final class RepeatedTasks extends StaticMethodMatcherPointcut {
    private RepeatedTasks() {}

    /** Returns the scheduler with the advice, or as it is if its class cannot have a proxy. */
    static Object withoutGuard(Object scheduler) {
        DefaultPointcutAdvisor advisor = new DefaultPointcutAdvisor(new RepeatedTasks(), (MethodInterceptor)
                call -> Unguarded.call(() -> AsyncCalls.proceed(call)).orElse(null));
        if (scheduler instanceof Advised proxy && !proxy.isFrozen()) {
            proxy.addAdvisor(advisor);
            return scheduler;
        } else if (!canBeExtended(ClassUtils.getUserClass(scheduler))) {
            return scheduler;
        }
        ProxyFactory proxy = new ProxyFactory(scheduler);
        proxy.setProxyTargetClass(true);
        proxy.addAdvisor(advisor);
        return proxy.getProxy();
    }

    /** A final method would run on the proxy itself, whose fields are empty. */
    private static boolean canBeExtended(Class<?> type) {
        return (type.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE)) == 0
                && Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
                        .noneMatch(method -> Modifier.isFinal(method.getModifiers())
                                && (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0);
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        return switch (method.getName()) {
            case "schedule" -> List.of(method.getParameterTypes()).contains(Trigger.class);
            case "scheduleAtFixedRate", "scheduleWithFixedDelay" -> true;
            default -> false;
        };
    }
}
