package io.mandate.spring.boot.internal.methods;

import io.mandate.spring.boot.LeaderOnly;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the uses of {@code @LeaderOnly(guarded = true)} and of {@code LeaderTasks} in the classes of beans. */
public final class KeptMethods {
    /** By its name, because that class uses this package. */
    private static final String TASKS = "io.mandate.spring.boot.LeaderTasks";

    /** The framework's own classes. Its sample applications are in a package below them. */
    private static final Pattern OF_SPRING = Pattern.compile("org\\.springframework\\.(?!samples\\.)");

    /** The annotations of methods that Spring calls on a bean's proxy, even if they are private. */
    private static final List<String> CALLED_BY_SPRING = List.of(
            Scheduled.class.getName(),
            Schedules.class.getName(),
            EventListener.class.getName(),
            "org.springframework.web.bind.annotation.Mapping",
            "org.springframework.web.bind.annotation.ExceptionHandler");

    private KeptMethods() {}

    /** Whether any bean uses one of them. No bean is created for the answer. */
    public static boolean areUsed(ListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                .flatMap(name -> Stream.ofNullable(beans.getType(name, false)))
                .map(ClassUtils::getUserClass)
                .filter(type -> !OF_SPRING.matcher(type.getName()).lookingAt())
                .anyMatch(KeptMethods::areUsedBy);
    }

    private static boolean areUsedBy(Class<?> type) {
        try {
            return Stream.of(ReflectionUtils.getAllDeclaredMethods(type)).anyMatch(method -> isGuarded(method, type))
                    || Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                            .anyMatch(KeptMethods::injectsTasks);
        } catch (IllegalStateException | LinkageError | TypeNotPresentException memberOfMissingType) {
            return false;
        }
    }

    private static boolean injectsTasks(Class<?> type) {
        Stream<Type> parameters = Stream.concat(
                        Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                .flatMap(member -> Stream.of(member.getGenericParameterTypes()));
        return Stream.concat(Stream.of(type.getDeclaredFields()).map(Field::getGenericType), parameters)
                .anyMatch(injected -> injected.getTypeName().contains(TASKS));
    }

    public static boolean isGuarded(Method method, Class<?> type) {
        LeaderOnly annotation = LeaderOnlyMethods.annotation(method, type);
        return annotation != null && annotation.guarded();
    }

    /** Whether the method is a kept job. */
    public static boolean isKept(Method method, Class<?> type) {
        return isGuarded(method, type) && isScheduled(AopUtils.getMostSpecificMethod(method, type));
    }

    private static boolean isScheduled(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)
                || AnnotatedElementUtils.hasAnnotation(method, Schedules.class);
    }

    /**
     * Whether the method is a kept job for which the bean must not get a proxy, because Spring could then not call it,
     * another scheduled method, a listener or a handler. The job's runs need no proxy; only the application's own calls
     * do.
     */
    public static boolean isKeptWithoutProxy(Method method, Class<?> type) {
        return isKept(method, type)
                && (Modifier.isFinal(type.getModifiers())
                        || Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                                .filter(each -> !each.isSynthetic()
                                        && (each.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL))
                                                != 0)
                                .anyMatch(each ->
                                        CALLED_BY_SPRING.stream().anyMatch(MergedAnnotations.from(each)::isPresent)));
    }
}
