package io.mandate.spring.boot.internal.scan;

import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.annotations.SpringClasses;
import io.mandate.spring.boot.internal.executors.FollowedExecutors;
import io.mandate.spring.boot.internal.jdbc.SessionGuards;
import java.lang.reflect.Field;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ReflectionUtils;

/** Fails the startup if a job with a guard can be seen to have a way to its database that the guard does not cover. */
final class UnguardedWays {
    private UnguardedWays() {}

    static void refuse(ConfigurableListableBeanFactory beans, String jobBean) {
        beans.getBean(SessionGuards.class).requireNoR2dbc();
        Object bean = beans.getSingleton(jobBean);
        if (bean == null) {
            return;
        }
        Object target = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean);
        try {
            ReflectionUtils.doWithFields(
                    target.getClass(),
                    field -> requireCovered(beans, field, target),
                    field -> Executor.class.isAssignableFrom(field.getType())
                            && !SpringClasses.include(field.getDeclaringClass())
                            && field.trySetAccessible());
        } catch (IllegalStateException fieldOfMissingType) {
            // The class cannot be examined, which must not fail the startup.
        }
    }

    private static void requireCovered(ConfigurableListableBeanFactory beans, Field field, Object owner) {
        if (!(ReflectionUtils.getField(field, owner) instanceof Executor executor)) {
            return;
        }
        boolean isBean = Stream.of(beans.getBeanNamesForType(Executor.class, false, false))
                .anyMatch(name -> beans.getSingleton(name) == executor);
        if (!beans.getBean(FollowedExecutors.class).covers(executor, isBean)) {
            throw new MandateConfigurationException(
                    "The job's guard does not reach the tasks of the executor in "
                            + field.getDeclaringClass().getName() + "." + field.getName()
                            + ", so a replaced leader could commit there.",
                    "Create it as SessionGuard.follow(executor), or make it a ThreadPoolTaskExecutor bean. If its tasks"
                            + " write to no database, create it as Unguarded.executor(executor).");
        }
    }
}
