package io.mandate.spring.boot.internal.executors;

import io.mandate.spring.boot.internal.annotations.GuardUse;
import io.mandate.spring.boot.internal.annotations.SpringClasses;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Makes the schedulers of an application with a guard pass that guard on to the tasks that run once.
 *
 * <p>A proxy wraps the tasks of jobs, and no others. A task decorator would see more ways to submit, but a
 * {@link ThreadPoolTaskScheduler} then wraps every task, keeps the cancelled ones in its queue, and changes their
 * order. So that scheduler gets a decorator only if it has one already, or if its class cannot have a proxy.
 */
public final class FollowedSchedulers implements BeanPostProcessor, Ordered {
    /** Marks the proxies, because a refresh of the configuration initialises a bean again. */
    public interface Followed {}

    private final Supplier<GuardUse> use;

    public FollowedSchedulers(Supplier<GuardUse> use) {
        this.use = use;
    }

    /** Comes first, so that it sees the scheduler itself, and not another post-processor's wrapper. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        boolean isPool = bean instanceof ThreadPoolTaskScheduler;
        if (!(isPool || bean instanceof SimpleAsyncTaskScheduler)
                || bean instanceof Followed
                || bean instanceof ScopedObject
                || use.get() == GuardUse.NONE) {
            return bean;
        }
        boolean getsProxy = canBeExtended(ClassUtils.getUserClass(bean), own -> !SpringClasses.include(own));
        boolean isDecorated =
                (!isPool || !getsProxy || AsyncCalls.hasDecorator(bean)) && AsyncCalls.decorateScheduler(bean);
        return getsProxy ? proxy(bean, new ScheduledTasks(isDecorated)) : bean;
    }

    private static Object proxy(Object scheduler, ScheduledTasks advice) {
        ProxyFactory factory = new ProxyFactory(scheduler);
        factory.setProxyTargetClass(true);
        factory.addInterface(Followed.class);
        factory.addAdvice(advice);
        // Spring Cloud's refresh would replace a target that it can see.
        factory.setOpaque(true);
        // Spring then does not warn of the final methods, whose fields are copied below.
        factory.setOptimize(true);
        Object proxy = factory.getProxy();
        ReflectionUtils.doWithFields(
                scheduler.getClass(),
                field -> {
                    ReflectionUtils.makeAccessible(field);
                    field.set(proxy, field.get(scheduler));
                },
                field -> !Modifier.isStatic(field.getModifiers())
                        && SpringClasses.include(field.getDeclaringClass())
                        && field.getDeclaringClass().isInstance(proxy));
        return proxy;
    }

    /** A final method and the reader of a field would use the proxy's own fields, which are empty. */
    static boolean canBeExtended(Class<?> type, Predicate<Class<?>> isExamined) {
        int hidden = Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC;
        return (type.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE)) == 0
                && Stream.<Class<?>>iterate(type, isExamined, Class::getSuperclass)
                        .flatMap(own -> Stream.<Member>concat(
                                Stream.of(own.getDeclaredFields()).filter(field -> !field.isSynthetic()),
                                Stream.of(own.getDeclaredMethods())
                                        .filter(method -> Modifier.isFinal(method.getModifiers()))))
                        .allMatch(member -> (member.getModifiers() & hidden) != 0);
    }
}
