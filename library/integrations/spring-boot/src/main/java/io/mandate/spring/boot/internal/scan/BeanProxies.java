package io.mandate.spring.boot.internal.scan;

import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.annotations.SpringClasses;
import io.mandate.spring.boot.internal.calls.AdmissionAdvisor;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps a bean that has a proxy only because of Mandate's annotations behaving as it does without them.
 *
 * <p>The proxy is a second object of a subclass. It cannot forward a final method, which therefore runs on the proxy's
 * own fields. Those get the bean's values. That is wrong for a field that changes later, so a final method beside such
 * a field fails the startup.
 */
public final class BeanProxies implements SmartInstantiationAwareBeanPostProcessor {

    /** The bean of Spring Cloud that binds properties again. */
    private static final String REBINDER = "configurationPropertiesRebinder";

    private final ConfigurableListableBeanFactory beans;

    /** The proxies that were made for a circular reference, before their beans were initialised. */
    private final Map<String, Object> early = new ConcurrentHashMap<>();

    /** The objects behind the opaque proxies. */
    private final Map<String, Object> refreshed = new ConcurrentHashMap<>();

    BeanProxies(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** A refresh injects the fields of the proxy, which its methods do not read. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        Object target = bean instanceof Opaque ? refreshed.get(name) : null;
        if (target != null) {
            beans.autowireBean(target);
        }
        return bean;
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        Object target = targetOfOurs(bean);
        if (target == null) {
            return bean;
        }
        Object proxy = proxyOf(name, bean, target);
        serveFinalMethods(target, proxy);
        early.put(name, proxy);
        return proxy;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Object ofCycle = early.remove(name);
        if (ofCycle != null) {
            serveFinalMethods(bean, ofCycle);
            return bean;
        }
        Object target = targetOfOurs(bean);
        if (target == null) {
            return bean;
        } else if (target instanceof Opaque) {
            // A refresh initialises the bean again.
            return target;
        }
        Object proxy = proxyOf(name, bean, target);
        serveFinalMethods(target, proxy);
        return proxy;
    }

    private static @Nullable Object targetOfOurs(Object bean) {
        return bean instanceof Advised advised && AdmissionAdvisor.areAllOf(advised)
                ? AopProxyUtils.getSingletonTarget(bean)
                : null;
    }

    private Object proxyOf(String name, Object springs, Object target) {
        return isRefreshed(name) ? opaque(name, (Advised) springs, target) : springs;
    }

    /** Marks a proxy that does not show its target. */
    public interface Opaque {}

    private boolean isRefreshed(String name) {
        return beans.containsBean(REBINDER)
                && beans.containsBeanDefinition(name)
                && beans.isSingleton(name)
                && beans.findAnnotationOnBean(name, ConfigurationProperties.class, false) != null;
    }

    private static boolean isUnforwardedCallback(Method method) {
        return (method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL)) != 0
                && (method.isAnnotationPresent(PostConstruct.class) || method.isAnnotationPresent(PreDestroy.class));
    }

    /**
     * Spring Cloud's refresh replaces the target of a proxy by an object that it builds from the class alone, so that
     * the bean's state and the work of its {@code @Bean} method are lost. If it cannot see the target, it calls the
     * setters and the lifecycle methods of the proxy instead, which has to forward them.
     */
    private Object opaque(String name, Advised advised, Object target) {
        if (Modifier.isFinal(target.getClass().getModifiers())
                || Stream.of(ReflectionUtils.getAllDeclaredMethods(target.getClass()))
                        .anyMatch(BeanProxies::isUnforwardedCallback)) {
            throw new MandateConfigurationException(
                    "Bean '" + name
                            + "' needs a proxy for Mandate's annotations, and a refresh by Spring Cloud could not"
                            + " pass it.",
                    "Remove final from " + target.getClass().getName()
                            + ", and private and final from its @PostConstruct and @PreDestroy methods. Or move its"
                            + " @ConfigurationProperties to a bean of their own.");
        }
        refreshed.put(name, target);
        ProxyFactory factory = new ProxyFactory(target);
        factory.setProxyTargetClass(true);
        factory.setExposeProxy(advised.isExposeProxy());
        factory.addAdvisors(advised.getAdvisors());
        factory.addInterface(Opaque.class);
        factory.setOpaque(true);
        return factory.getProxy(beans.getBeanClassLoader());
    }

    private static void serveFinalMethods(Object target, Object proxy) {
        Class<?> type = ClassUtils.getUserClass(target);
        if (!AopUtils.isCglibProxy(proxy) || !type.isInstance(proxy)) {
            return;
        }
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, BeanProxies::isCalledOnProxy)) {
            if (Modifier.isSynchronized(method.getModifiers())) {
                throw refused(type, method, "has another monitor than the bean");
            }
            ReflectionUtils.doWithFields(
                    method.getDeclaringClass(),
                    field -> {
                        throw refused(type, method, "does not see the changes of the field '" + field.getName() + "'");
                    },
                    field -> !Modifier.isStatic(field.getModifiers())
                            && !(Modifier.isFinal(field.getModifiers()) && field.trySetAccessible()));
        }
        ReflectionUtils.doWithFields(
                type,
                field -> field.set(proxy, field.get(target)),
                field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
    }

    /**
     * Protected methods serve subclasses, and Spring's own base classes have final getters of what is set at startup.
     */
    private static boolean isCalledOnProxy(Method method) {
        int modifiers = Modifier.FINAL | Modifier.STATIC | Modifier.PRIVATE | Modifier.PROTECTED;
        return (method.getModifiers() & modifiers) == Modifier.FINAL
                && method.getDeclaringClass() != Object.class
                && !SpringClasses.include(method.getDeclaringClass());
    }

    private static MandateConfigurationException refused(Class<?> type, Method method, String flaw) {
        return new MandateConfigurationException(
                type.getName() + " needs a proxy for Mandate's annotations. Its final method "
                        + ClassUtils.getQualifiedMethodName(method) + " would run on that proxy, which " + flaw + ".",
                "Remove final from the method (in Kotlin, make it open), or move the annotated methods to a bean of"
                        + " their own.");
    }
}
