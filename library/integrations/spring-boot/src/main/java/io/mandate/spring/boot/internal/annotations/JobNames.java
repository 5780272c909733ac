package io.mandate.spring.boot.internal.annotations;

import io.mandate.spring.boot.MandateConfigurationException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.ClassUtils;

/** Derives the name of a job from its bean and its method. The name must be the same on all instances. */
public final class JobNames {
    /** The limit of a schedule's name. */
    private static final int BYTES_MAX = 128;

    /** How much of a longer name stays. It leaves room for the hash, and for the suffix of a partition. */
    private static final int TAIL_BYTES_MAX = 100;

    private JobNames() {}

    /** Returns {@code bean.method}. A name that is too long is shortened to a hash and its end. */
    public static String of(String bean, String method) {
        String name = withoutScope(bean).replace('/', '_') + "." + method;
        if (bytesOf(name).length <= BYTES_MAX) {
            return name;
        }
        String tail = name;
        while (bytesOf(tail).length > TAIL_BYTES_MAX) {
            tail = tail.substring(tail.offsetByCodePoints(0, 1));
        }
        return UUID.nameUUIDFromBytes(bytesOf(name)).toString().substring(0, 8) + "-" + tail;
    }

    private static byte[] bytesOf(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the name that the application has given to a bean, which may be the target of a scoped proxy. */
    public static String withoutScope(String bean) {
        return ScopedProxyUtils.isScopedTarget(bean) ? ScopedProxyUtils.getOriginalBeanName(bean) : bean;
    }

    /**
     * Returns the bean after which the jobs of an object are named.
     *
     * @param name the name under which Spring initialises the object
     * @throws MandateConfigurationException if an instance can have several objects of that name, or none, as after a
     *     refresh. Instances could then have different ones, and nothing would tell their jobs apart
     */
    public static String beanOf(ConfigurableListableBeanFactory beans, String name, Class<?> type, Method job) {
        String target = ScopedProxyUtils.getTargetBeanName(name);
        String defined = beans.containsBeanDefinition(target) ? target : name;
        if (beans.containsBeanDefinition(defined)) {
            String scope = beans.getMergedBeanDefinition(defined).getScope();
            if (beans.isSingleton(defined)) {
                return name;
            }
            throw hasSeveralObjects("Bean '" + withoutScope(name) + "' has the scope '" + scope + "'", job);
        } else if (!name.equals(type.getName())) {
            return name;
        }
        // Spring Cloud's refresh builds a new object for a bean of properties, under the name of its class.
        List<String> refreshed = Stream.of(beans.getBeanNamesForAnnotation(ConfigurationProperties.class))
                .filter(each -> AutoProxyUtils.determineTargetClass(beans, each) == type)
                .toList();
        if (refreshed.size() == 1) {
            return refreshed.getFirst();
        } else if (!refreshed.isEmpty()) {
            throw new MandateConfigurationException(
                    "A refresh has built a new " + type.getName()
                            + " from its class alone, without the properties of any of the beans " + refreshed + ".",
                    "Move their @ConfigurationProperties to beans of their own.");
        }
        throw hasSeveralObjects("An object of " + type.getName() + " was created without a bean's name", job);
    }

    private static MandateConfigurationException hasSeveralObjects(String reason, Method job) {
        return new MandateConfigurationException(
                reason + ", so the leader may lack the object whose job " + ClassUtils.getQualifiedMethodName(job)
                        + " is due.",
                "Make the bean a singleton, which may inject the scoped one. For a job of each tenant, loop over"
                        + " the tenants in one job, or schedule"
                        + " LeaderTasks.guarded(name, task) with a name for each, on all instances.");
    }
}
