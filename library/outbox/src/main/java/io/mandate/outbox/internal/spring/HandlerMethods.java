package io.mandate.outbox.internal.spring;

import io.mandate.outbox.Delivery;
import io.mandate.outbox.Handler;
import io.mandate.outbox.Outbox;
import io.mandate.outbox.OutboxHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Turns the methods with {@link OutboxHandler} into handlers, and refuses those whose return would not mean that the
 * call was made.
 */
record HandlerMethods(ConfigurableListableBeanFactory beans) {
    /** With these, a method can return although its body has not run. */
    private static final List<String> SKIPPING = List.of(
            "org.springframework.scheduling.annotation.Async",
            "io.mandate.spring.boot.LeaderOnly",
            "net.javacrumbs.shedlock.spring.annotation.SchedulerLock");

    private static final Set<Integer> WITHOUT_TRANSACTION =
            Set.of(TransactionDefinition.PROPAGATION_NEVER, TransactionDefinition.PROPAGATION_NOT_SUPPORTED);

    void addTo(Outbox outbox) {
        for (String bean : beans.getBeanNamesForType(Object.class)) {
            if (!ScopedProxyUtils.isScopedTarget(bean)) {
                methodsOf(bean).forEach((method, annotation) -> {
                    try {
                        outbox.add(handler(bean, method, annotation));
                    } catch (IllegalArgumentException | IllegalStateException refused) {
                        throw new IllegalStateException(
                                "@OutboxHandler on " + ClassUtils.getQualifiedMethodName(method) + ": "
                                        + refused.getMessage(),
                                refused);
                    }
                });
            }
        }
    }

    private Class<?> typeOf(String bean) {
        return Objects.requireNonNullElse(AutoProxyUtils.determineTargetClass(beans, bean), Object.class);
    }

    private Map<Method, OutboxHandler> methodsOf(String bean) {
        try {
            return AnnotationUtils.isCandidateClass(typeOf(bean), OutboxHandler.class)
                    ? MethodIntrospector.selectMethods(typeOf(bean), (MethodIntrospector.MetadataLookup<OutboxHandler>)
                            method -> AnnotatedElementUtils.findMergedAnnotation(method, OutboxHandler.class))
                    : Map.of();
        } catch (IllegalStateException | LinkageError ofMissingClass) {
            // If such a bean has a handler, each send of its messages says that there is none.
            return Map.of();
        }
    }

    private Handler<?> handler(String bean, Method method, OutboxHandler annotation) {
        requireForm(method, typeOf(bean));
        Method invocable = AopUtils.selectInvocableMethod(method, beans.getType(bean));
        ReflectionUtils.makeAccessible(invocable);
        Duration timeLimit = DurationStyle.detectAndParse(
                Objects.requireNonNull(beans.resolveEmbeddedValue(annotation.timeLimit())));
        return Handler.of(annotation.name(), method.getParameterTypes()[0], (payload, delivery) -> {
                    try {
                        invocable.invoke(
                                beans.getBean(bean),
                                Arrays.copyOf(new Object[] {payload, delivery}, method.getParameterCount()));
                    } catch (InvocationTargetException thrown) {
                        ReflectionUtils.rethrowException(thrown.getTargetException());
                    }
                })
                .withThreads(annotation.threads())
                .withTimeLimit(timeLimit);
    }

    private static void requireForm(Method method, Class<?> type) {
        Class<?>[] parameters = method.getParameterTypes();
        if (method.getReturnType() != void.class
                || Modifier.isStatic(method.getModifiers())
                || parameters.length == 0
                || parameters.length > 2
                || (parameters.length == 2 && parameters[1] != Delivery.class)) {
            throw new IllegalArgumentException(
                    "write it as void handle(Payload payload) or void handle(Payload payload, Delivery"
                            + " delivery), and let it wait for its call");
        } else if (Modifier.isAbstract(parameters[0].getModifiers())
                || parameters[0].getTypeParameters().length > 0
                || parameters[0] == Object.class) {
            throw new IllegalArgumentException("its payload " + parameters[0].getName()
                    + " is abstract, generic or primitive, and no class name is stored: give each"
                    + " kind of message a record and a handler");
        }
        TransactionAttribute transaction =
                new AnnotationTransactionAttributeSource(false).getTransactionAttribute(method, type);
        if (transaction != null && !WITHOUT_TRANSACTION.contains(transaction.getPropagationBehavior())) {
            throw new IllegalArgumentException("it is @Transactional, so a repeated call would commit twice: write in"
                    + " delivery.complete instead. If the annotation is on the class, give the"
                    + " method @Transactional(propagation = NEVER)");
        }
        for (String skipping : SKIPPING) {
            if (AnnotatedElementUtils.isAnnotated(method, skipping)
                    || AnnotatedElementUtils.isAnnotated(type, skipping)) {
                throw new IllegalArgumentException("with @" + ClassUtils.getShortName(skipping)
                        + " it can return without its call, and the message would count as done:"
                        + " remove that annotation");
            }
        }
    }
}
