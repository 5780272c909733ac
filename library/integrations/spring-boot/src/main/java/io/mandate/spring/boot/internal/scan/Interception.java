package io.mandate.spring.boot.internal.scan;

import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.annotations.LeaderOnlyMethods;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.executors.AsyncCalls;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.Lifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.stereotype.Controller;
import org.springframework.util.ClassUtils;

/**
 * Verifies at startup that Spring's proxy can enforce {@link LeaderOnly} or {@code WithLock} on a method. It rejects
 * methods that bypass the proxy, such as private and init methods, and methods whose work runs after they return, such
 * as a controller method that returns a {@code Callable}.
 */
public final class Interception {
    /** Return types that Spring MVC runs, or that other threads complete, after a controller method has returned. */
    private static final Set<String> DEFERRED = Set.of(
            "java.util.concurrent.Callable",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    private final ConfigurableListableBeanFactory beans;

    public Interception(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    public void requireOfLeader(String name, Class<?> type, Method method) {
        require(LeaderOnly.class, name, type, method);
        if (isCalledAtStart(type, method)) {
            throw ignored(
                    LeaderOnly.class,
                    method,
                    "Spring calls it before a leader is known",
                    "Listen for LeadershipGainedEvent.");
        }
    }

    public void require(Class<? extends Annotation> annotation, String name, Class<?> type, Method method) {
        if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) != 0) {
            throw ignored(annotation, method, "it is private, static or final", "Remove that modifier.");
        }
        if (LeaderOnlyMethods.isHiddenFromProxy(method, type)) {
            throw ignored(
                    annotation, method, "it is not visible in the package of " + type.getName(), "Make it protected.");
        }
        if (isCalledWithoutProxy(annotation, name, method)) {
            throw ignored(
                    annotation,
                    method,
                    "Spring calls it on all instances",
                    annotation == LeaderOnly.class
                            ? "Listen for LeadershipGainedEvent and LeadershipLostEvent."
                            : "Call an annotated method of another bean.");
        }
        if (beans.containsSingleton(name) && !AopUtils.isAopProxy(beans.getBean(name))) {
            throw ignored(
                    annotation,
                    method,
                    "its bean was created too early to get a proxy",
                    "Do not inject the bean into a post-processor.");
        }
        if (AnnotatedElementUtils.hasAnnotation(type, Controller.class)
                && isDeferred(ResolvableType.forMethodReturnType(method, type))) {
            throw ignored(
                    annotation,
                    method,
                    "Spring runs its result after the call",
                    "Return a CompletableFuture, a Mono or a Flux, or annotate the method that does the work.");
        }
        if (Calls.needsReactor(method)) {
            throw ignored(
                    annotation,
                    method,
                    "its result can only be followed with Reactor",
                    "Add io.projectreactor:reactor-core, and for Kotlin"
                            + " kotlinx-coroutines-reactor and kotlin-reflect.");
        }
    }

    private static boolean isDeferred(ResolvableType result) {
        Class<?> type = result.toClass();
        if (type.getName().matches("org\\.springframework\\.http\\.(Response|Http)Entity")) {
            return Calls.isReactive(result.getGeneric().toClass()) || isDeferred(result.getGeneric());
        }
        return Stream.concat(
                        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass),
                        ClassUtils.getAllInterfacesForClassAsSet(type).stream())
                .anyMatch(each -> DEFERRED.contains(each.getName()));
    }

    public static void requireSynchronousLifecycle(Lifecycle bean) {
        for (String name : List.of("start", "stop")) {
            Method method = ClassUtils.getMethod(AopUtils.getTargetClass(bean), name);
            if (AsyncCalls.isAsynchronous(bean, method)) {
                throw ignored(
                        LeaderOnly.class,
                        method,
                        "the term would not wait for it",
                        "Remove @Async from it and its class.");
            }
        }
    }

    private static boolean isCalledAtStart(Class<?> type, Method method) {
        return LeaderOnlyMethods.isRun(method, type)
                || (method.getName().equals("afterSingletonsInstantiated")
                        && SmartInitializingSingleton.class.isAssignableFrom(type))
                || Stream.of(ContextRefreshedEvent.class, ApplicationStartedEvent.class, ApplicationReadyEvent.class)
                        .anyMatch(event -> LeaderOnlyMethods.listensFor(event, method));
    }

    private boolean isCalledWithoutProxy(Class<? extends Annotation> annotation, String name, Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, annotation)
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

    public static MandateConfigurationException ignored(
            Class<? extends Annotation> annotation, Method method, String why, String remedy) {
        return new MandateConfigurationException(
                "@" + annotation.getSimpleName() + " cannot restrict " + ClassUtils.getQualifiedMethodName(method)
                        + ": " + why + ".",
                remedy);
    }
}
