package io.mandate.spring.boot.internal.annotations;

import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.LeaderTasks;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * What the declared classes of an application's beans ask of the guards. It is found before the beans exist, because it
 * decides what the starter wraps. The constants are in the order of their needs.
 */
public enum GuardUse {
    NONE,
    /** None that can be seen, but a {@code @Bean} method returns a type that may hide the class of a job. */
    UNKNOWN,
    /** A {@code @GuardedJob}, or a {@code @LeaderScheduled} method with the session guard. */
    OWN_SCHEDULES,
    /** {@code @LeaderOnly(guarded = true)} or {@link LeaderTasks}, whose jobs stay with Spring's scheduler. */
    SPRINGS_SCHEDULES;

    /** The framework's own classes. Its sample applications are in a package below them. */
    private static final Pattern OF_SPRING = Pattern.compile("org\\.springframework\\.(?!samples\\.)");

    /** The packages of types and configurations that hide no job. */
    private static final Pattern OF_PLATFORM = Pattern.compile(
            "(javax?|jakarta|kotlin|io\\.mandate\\.spring\\.boot\\.(autoconfigure|internal|console))\\.|" + OF_SPRING);

    /** Examines all beans, and creates none. */
    public static GuardUse of(ConfigurableListableBeanFactory beans) {
        return ofDeclaredTypes(beans).or(mayHideJobs(beans) ? UNKNOWN : NONE);
    }

    private static GuardUse ofDeclaredTypes(ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                .flatMap(name -> Stream.ofNullable(typeOf(beans, name)))
                .map(ClassUtils::getUserClass)
                .filter(type -> !OF_SPRING.matcher(type.getName()).lookingAt())
                .map(GuardUse::of)
                .reduce(NONE, GuardUse::or);
    }

    /** A bean that exists already may be a proxy of its interfaces, whose definition has the class behind it. */
    private static @Nullable Class<?> typeOf(ConfigurableListableBeanFactory beans, String name) {
        return beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name)
                                        .getAttribute(AutoProxyUtils.ORIGINAL_TARGET_CLASS_ATTRIBUTE)
                                instanceof Class<?> target
                ? target
                : beans.getType(name, false);
    }

    /**
     * Whether a {@code @Bean} method of the application returns an abstract type of its own, or no more than a task.
     */
    public static boolean mayHideJobs(ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanDefinitionNames()).anyMatch(name -> {
            // Asking for the type resolves the factory method.
            Class<?> type = beans.getType(name, false);
            Method factory = beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                    ? definition.getResolvedFactoryMethod()
                    : null;
            return type != null
                    && factory != null
                    && !isOfPlatform(factory.getDeclaringClass())
                    && (type == Object.class
                            || type == Runnable.class
                            || (Modifier.isAbstract(type.getModifiers()) && !isOfPlatform(type)));
        });
    }

    private static boolean isOfPlatform(Class<?> type) {
        return OF_PLATFORM.matcher(type.getName()).lookingAt();
    }

    private GuardUse or(GuardUse other) {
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
