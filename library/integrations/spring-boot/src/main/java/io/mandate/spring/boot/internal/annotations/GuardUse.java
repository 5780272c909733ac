package io.mandate.spring.boot.internal.annotations;

import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.LeaderTasks;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * What the declared classes of an application's beans ask of the guards. It is found before the beans exist, because it
 * decides what the starter wraps. Each constant includes those before it.
 */
public enum GuardUse {
    NONE,
    /** A {@code @GuardedJob}, or a {@code @LeaderScheduled} method with the session guard. */
    OWN_SCHEDULES,
    /** {@code @LeaderOnly(guarded = true)} or {@link LeaderTasks}, whose jobs stay with Spring's scheduler. */
    SPRINGS_SCHEDULES;

    /** The framework's own classes. Its sample applications are in a package below them. */
    private static final Pattern OF_SPRING = Pattern.compile("org\\.springframework\\.(?!samples\\.)");

    /** Examines all beans, and creates none. */
    public static GuardUse of(ListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                .flatMap(name -> Stream.ofNullable(beans.getType(name, false)))
                .map(ClassUtils::getUserClass)
                .filter(type -> !OF_SPRING.matcher(type.getName()).lookingAt())
                .map(GuardUse::of)
                .reduce(NONE, GuardUse::or);
    }

    public GuardUse or(GuardUse other) {
        return compareTo(other) >= 0 ? this : other;
    }

    private static GuardUse of(Class<?> type) {
        try {
            List<Method> methods = List.of(ReflectionUtils.getAllDeclaredMethods(type));
            if (methods.stream().anyMatch(method -> GuardedMethods.isGuarded(method, type))
                    || Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                            .anyMatch(GuardUse::injectsTasks)) {
                return SPRINGS_SCHEDULES;
            }
            return methods.stream().anyMatch(GuardUse::hasGuardAndSchedule) ? OWN_SCHEDULES : NONE;
        } catch (IllegalStateException | LinkageError | TypeNotPresentException memberOfMissingType) {
            return NONE;
        }
    }

    private static boolean hasGuardAndSchedule(Method method) {
        LeaderScheduled job = AnnotatedElementUtils.findMergedAnnotation(method, LeaderScheduled.class);
        return job != null && (job.guarded() || AnnotatedElementUtils.hasAnnotation(method, GuardedJob.class));
    }

    /** Looks at the names of the types, which include those within a provider or a list. */
    private static boolean injectsTasks(Class<?> type) {
        Stream<Type> parameters = Stream.concat(
                        Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                .flatMap(member -> Stream.of(member.getGenericParameterTypes()));
        return Stream.concat(Stream.of(type.getDeclaredFields()).map(Field::getGenericType), parameters)
                .anyMatch(injected -> injected.getTypeName().contains(LeaderTasks.class.getName()));
    }
}
