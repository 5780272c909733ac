package io.mandate.spring.boot.internal.executors;

import io.mandate.spring.boot.internal.annotations.GuardUse;
import java.util.function.Supplier;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.task.TaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** Makes the executors and {@code @Async} methods of an application with a guard pass that guard on. */
public final class FollowedExecutors implements BeanPostProcessor {
    private final Supplier<GuardUse> use;

    public FollowedExecutors(Supplier<GuardUse> use) {
        this.use = use;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof TaskExecutor && isNeeded()) {
            AsyncCalls.decorateIfKnown(bean);
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && AsyncCalls.areMadeBy(proxy) && isNeeded()) {
            AsyncCalls.follow(proxy);
        }
        if (bean instanceof ThreadPoolTaskExecutor executor && isNeeded()) {
            AsyncCalls.forgetRejected(executor);
        }
        return bean;
    }

    private boolean isNeeded() {
        return use.get() != GuardUse.NONE;
    }
}
