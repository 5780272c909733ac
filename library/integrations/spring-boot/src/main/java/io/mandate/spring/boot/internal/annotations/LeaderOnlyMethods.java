package io.mandate.spring.boot.internal.annotations;

import io.mandate.spring.boot.LeaderOnly;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ReflectionUtils;

/** Decides which methods of a bean {@link LeaderOnly} restricts, and recognises the callbacks that Spring invokes. */
public final class LeaderOnlyMethods {
    static final String REQUEST_MAPPING = "org.springframework.web.bind.annotation.Mapping";

    private LeaderOnlyMethods() {}

    /** Returns the annotation that restricts a method, from the method or else from its class. */
    public static @Nullable LeaderOnly annotation(Method called, Class<?> type) {
        if (!AnnotationUtils.isCandidateClass(type, LeaderOnly.class)) {
            return null;
        }
        Method method = AopUtils.getMostSpecificMethod(called, type);
        LeaderOnly found = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
        if (found == null && followsClass(method, type)) {
            found = AnnotatedElementUtils.findMergedAnnotation(type, LeaderOnly.class);
        }
        return found == null || AnnotatedElementUtils.hasAnnotation(method, Bean.class) ? null : found;
    }

    private static boolean followsClass(Method method, Class<?> type) {
        if (Stream.of(Scheduled.class, Schedules.class, EventListener.class)
                .anyMatch(trigger -> AnnotatedElementUtils.hasAnnotation(method, trigger))) {
            return true;
        }
        if (isHiddenFromProxy(method, type)) {
            return false;
        }
        // Exempt a final method only if it is not public, because it then counts as an internal helper of the class. A
        // public final method is rejected at startup.
        int exempt =
                Modifier.PRIVATE | Modifier.STATIC | (Modifier.isPublic(method.getModifiers()) ? 0 : Modifier.FINAL);
        return Lifecycle.class.isAssignableFrom(type)
                ? isStart(method, type) || isRun(method, type) || isListener(method, type)
                : (method.getModifiers() & exempt) == 0 && !ReflectionUtils.isObjectMethod(method);
    }

    /**
     * Whether the method is package-private in another package. The proxy cannot override such a method, because the
     * proxy is a subclass in the package of the bean's class.
     */
    public static boolean isHiddenFromProxy(Method method, Class<?> type) {
        return (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0
                && !method.getDeclaringClass().getPackageName().equals(type.getPackageName());
    }

    public static boolean isRun(Method method, Class<?> type) {
        return method.getName().equals("run")
                && (ApplicationRunner.class.isAssignableFrom(type) || CommandLineRunner.class.isAssignableFrom(type));
    }

    private static boolean isListener(Method method, Class<?> type) {
        return method.getName().equals("onApplicationEvent") && ApplicationListener.class.isAssignableFrom(type);
    }

    public static boolean listensFor(Class<?> event, Method method) {
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        return List.of(method.getParameterTypes()).contains(event)
                || (listener != null && List.of(listener.classes()).contains(event));
    }

    /** Whether it is a controller's method, whose skipped call would be answered with 200. */
    public static boolean answersRequests(Method method) {
        return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                .isPresent(REQUEST_MAPPING);
    }

    public static boolean isStart(Method method, Class<?> type) {
        return Lifecycle.class.isAssignableFrom(type)
                && method.getName().equals("start")
                && method.getParameterCount() == 0;
    }
}
