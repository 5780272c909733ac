package io.mandate.spring.boot;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Gives the annotated beans to their candidates. Refuses each annotation that Spring would ignore, because that code
 * would run on all instances.
 */
final class AnnotatedBeans implements SmartInitializingSingleton {
    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final ApplicationCandidates candidates;
    private final Map<String, Class<?>> examined = new ConcurrentHashMap<>();

    AnnotatedBeans(ConfigurableListableBeanFactory beans, Environment environment, ApplicationCandidates candidates) {
        this.beans = beans;
        this.environment = environment;
        this.candidates = candidates;
    }

    @Override
    public void afterSingletonsInstantiated() {
        beans.addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                requireExamined(name, ClassUtils.getUserClass(bean));
                return bean;
            }
        });
        for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
            Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
            if (type != null && !ScopedProxyUtils.isScopedTarget(name)) {
                add(name, ClassUtils.getUserClass(type));
                examined.put(name, ClassUtils.getUserClass(type));
            }
        }
    }

    /** A lazy bean was examined by its declared type, which may not have the annotations of its class. */
    private void requireExamined(String name, Class<?> type) {
        if (!examined.getOrDefault(name, type).equals(type)
                && (!jobs(type).isEmpty()
                        || (Lifecycle.class.isAssignableFrom(type)
                                && AnnotatedElementUtils.hasAnnotation(type, LeaderOnly.class)))) {
            throw new MandateConfigurationException(
                    "Bean '" + name + "' is made too late for the leader to start it.",
                    "Declare it as " + type.getName() + ", or with @Lazy(false).");
        }
    }

    private static Map<Method, LeaderScheduled> jobs(Class<?> type) {
        return isCandidate(type)
                ? annotated(type, method -> AnnotatedElementUtils.findMergedAnnotation(method, LeaderScheduled.class))
                : Map.of();
    }

    private static boolean isCandidate(Class<?> type) {
        return !type.getName().startsWith("org.springframework.")
                && AnnotationUtils.isCandidateClass(type, LeaderOnly.class);
    }

    private void add(String name, Class<?> type) {
        LeaderOnly ofBean = beans.findAnnotationOnBean(name, LeaderOnly.class, false);
        if (ofBean != null) {
            addBean(name, type, ofBean);
        }
        if (!isCandidate(type)) {
            return;
        }
        annotated(type, method -> LeaderOnlyAdvisor.annotation(method, type)).forEach((method, annotation) -> {
            if (LeaderOnlyAdvisor.isStart(method, type) && ofBean == null) {
                throw ignored(method, "nothing would stop the bean", "Annotate the class.");
            }
            requireIntercepted(name, type, method);
            candidate(annotation.election());
        });
        jobs(type).forEach((method, annotation) -> addJob(name, type, method, annotation));
    }

    private void addJob(String name, Class<?> type, Method method, LeaderScheduled annotation) {
        ApplicationCandidate candidate = candidate(annotation.election());
        LeaderOnly restriction = LeaderOnlyAdvisor.annotation(method, type);
        if (restriction != null && candidate(restriction.election()) != candidate) {
            throw new MandateConfigurationException(
                    ClassUtils.getQualifiedMethodName(method)
                            + " would run only while one instance leads two elections.",
                    "Name the same election in @LeaderScheduled and in @LeaderOnly.");
        }
        LeaderJob.of(name, singleton(name), method, annotation, environment::resolveRequiredPlaceholders)
                .ifPresent(candidate::add);
    }

    private static <A> Map<Method, A> annotated(Class<?> type, MethodIntrospector.MetadataLookup<A> lookup) {
        return MethodIntrospector.selectMethods(type, lookup);
    }

    private void addBean(String name, Class<?> type, LeaderOnly annotation) {
        boolean isProxied = AnnotatedElementUtils.hasAnnotation(type, LeaderOnly.class);
        if (AnnotatedElementUtils.hasAnnotation(type, Configuration.class)) {
            throw new MandateConfigurationException(
                    "@LeaderOnly does not apply to the beans of " + type.getName() + ".", "Annotate each of them.");
        }
        if (!isProxied && !(singleton(name) instanceof SmartLifecycle bean && !bean.isAutoStartup())) {
            throw new MandateConfigurationException(
                    "Bean '" + name + "' would work on all instances in spite of @LeaderOnly.",
                    "Annotate its class, or make it a SmartLifecycle whose isAutoStartup() is false.");
        }
        if (!isProxied || Lifecycle.class.isAssignableFrom(type)) {
            candidate(annotation.election()).add((Lifecycle) singleton(name));
            // So the candidate stops the bean before Spring does.
            beans.registerDependentBean(name, beans.getBeanNamesForType(ApplicationCandidates.class)[0]);
        }
    }

    private void requireIntercepted(String name, Class<?> type, Method method) {
        if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) != 0) {
            throw ignored(method, "it is private, static or final", "Remove that modifier.");
        }
        if (LeaderOnlyAdvisor.isHiddenFromProxy(method, type)) {
            throw ignored(method, "it is not visible in the package of " + type.getName(), "Make it protected.");
        }
        if (isCalledWithoutProxy(name, method)) {
            throw ignored(
                    method,
                    "Spring calls it on all instances",
                    "Listen for LeadershipGainedEvent and LeadershipLostEvent.");
        }
        if (isCalledAtStart(type, method)) {
            throw ignored(method, "Spring calls it before a leader is known", "Listen for LeadershipGainedEvent.");
        }
        if (beans.containsSingleton(name) && !AopUtils.isAopProxy(beans.getBean(name))) {
            throw ignored(
                    method,
                    "its bean was made before there were proxies",
                    "Do not inject the bean into a post-processor.");
        }
    }

    private static boolean isCalledAtStart(Class<?> type, Method method) {
        return LeaderOnlyAdvisor.isRun(method, type)
                || (method.getName().equals("afterSingletonsInstantiated")
                        && SmartInitializingSingleton.class.isAssignableFrom(type))
                || Stream.of(ContextRefreshedEvent.class, ApplicationStartedEvent.class, ApplicationReadyEvent.class)
                        .anyMatch(event -> LeaderOnlyAdvisor.listensFor(event, method));
    }

    private boolean isCalledWithoutProxy(String name, Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)
                && (AnnotatedElementUtils.hasAnnotation(method, PostConstruct.class)
                        || AnnotatedElementUtils.hasAnnotation(method, PreDestroy.class)
                        || initAndDestroyMethods(name).contains(method.getName()));
    }

    private Set<String> initAndDestroyMethods(String name) {
        Set<String> methods = new HashSet<>();
        if (beans.containsBeanDefinition(name)) {
            BeanDefinition definition = beans.getMergedBeanDefinition(name);
            methods.add(definition.getInitMethodName());
            methods.add(definition.getDestroyMethodName());
        }
        if (beans.isTypeMatch(name, InitializingBean.class)) {
            methods.add("afterPropertiesSet");
        }
        if (beans.isTypeMatch(name, DisposableBean.class)) {
            methods.add("destroy");
        }
        return methods;
    }

    private static MandateConfigurationException ignored(Method method, String why, String remedy) {
        return new MandateConfigurationException(
                "@LeaderOnly cannot restrict " + ClassUtils.getQualifiedMethodName(method) + ": " + why + ".", remedy);
    }

    private Object singleton(String name) {
        if (!beans.isSingleton(name)) {
            throw new MandateConfigurationException(
                    "Bean '" + name + "' is started by the leader, but is no singleton.", "Remove its scope.");
        }
        return beans.getBean(name);
    }

    private ApplicationCandidate candidate(String election) {
        return candidates.in(environment.resolveRequiredPlaceholders(election));
    }
}
