package io.mandate.spring.boot.internal.annotations;

import io.mandate.spring.boot.LeaderOnly;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ReflectionUtils;

/** Tells which methods with {@code @LeaderOnly} have the session guard, and which are jobs of Spring's scheduler. */
public final class GuardedMethods {

    /** The annotations of methods that Spring calls on a bean's proxy, even if they are private. */
    private static final List<String> CALLED_BY_SPRING = List.of(
            Scheduled.class.getName(),
            Schedules.class.getName(),
            EventListener.class.getName(),
            LeaderOnlyMethods.REQUEST_MAPPING,
            "org.springframework.web.bind.annotation.ExceptionHandler");

    private GuardedMethods() {}

    public static boolean isGuarded(Method method, Class<?> type) {
        LeaderOnly annotation = LeaderOnlyMethods.annotation(method, type);
        return annotation != null && annotation.guarded();
    }

    /** Whether the method is leader-only and has {@code @Scheduled}. */
    public static boolean isJob(Method method, Class<?> type) {
        return LeaderOnlyMethods.annotation(method, type) != null
                && isScheduled(AopUtils.getMostSpecificMethod(method, type));
    }

    private static boolean isScheduled(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)
                || AnnotatedElementUtils.hasAnnotation(method, Schedules.class);
    }

    /**
     * Whether the method is a job for which the bean must not get a proxy, because Spring could then not call it,
     * another scheduled method, a listener or a handler. The job's runs need no proxy; only the application's own calls
     * do.
     */
    public static boolean isJobWithoutProxy(Method method, Class<?> type) {
        return isJob(method, type)
                && (Modifier.isFinal(type.getModifiers())
                        || Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                                .filter(each -> !each.isSynthetic()
                                        && (each.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL))
                                                != 0)
                                .anyMatch(each ->
                                        CALLED_BY_SPRING.stream().anyMatch(MergedAnnotations.from(each)::isPresent)));
    }
}
