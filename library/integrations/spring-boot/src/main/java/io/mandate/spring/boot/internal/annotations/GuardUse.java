package io.mandate.spring.boot.internal.annotations;

import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.LeaderTasks;
import io.mandate.spring.boot.WithLock;
import io.mandate.spring.boot.internal.shedlock.ProviderLocks;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.function.BiPredicate;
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
 * decides what the starter wraps.
 */
public enum GuardUse {
    NONE,
    /** None that can be seen, but a {@code @Bean} method returns a type that may hide the class of a job. */
    UNKNOWN,
    /** A job or a leader-only method has a guard. */
    GUARDED;

    private static final String TASKS = LeaderTasks.class.getName();

    /** The framework's own classes. Its sample applications are in a package below them. */
    private static final Pattern OF_SPRING = Pattern.compile("org\\.springframework\\.(?!samples\\.)");

    /** The packages of types and configurations that hide no job. */
    private static final Pattern OF_PLATFORM = Pattern.compile(
            "(javax?|jakarta|kotlin|io\\.mandate\\.spring\\.boot\\.(autoconfigure|internal|console))\\.|" + OF_SPRING);

    /** Examines all beans, and creates none. */
    public static GuardUse of(ConfigurableListableBeanFactory beans) {
        if (declares(
                beans,
                (method, type) -> GuardedMethods.isGuarded(method, type) || hasGuardAndSchedule(method),
                TASKS)) {
            return GUARDED;
        }
        return mayHideJobs(beans) ? UNKNOWN : NONE;
    }

    /** Whether a bean has a job that stays with Spring's scheduler, with or without a guard. */
    public static boolean hasJobsOfSpring(ConfigurableListableBeanFactory beans) {
        return declares(beans, GuardedMethods::isJob, TASKS);
    }

    /** Whether a bean has a guarded {@code @WithLock} method. */
    public static boolean hasLocks(ConfigurableListableBeanFactory beans) {
        return declares(
                beans,
                (method, type) -> AnnotatedElementUtils.findAllMergedAnnotations(method, WithLock.class).stream()
                        .anyMatch(WithLock::guarded));
    }

    /** Whether a bean takes locks of ShedLock, by its annotation or in code. */
    public static boolean hasShedLock(ConfigurableListableBeanFactory beans) {
        return declares(
                beans,
                (method, type) -> AnnotatedElementUtils.isAnnotated(method, ProviderLocks.SCHEDULER_LOCK),
                "net.javacrumbs.shedlock.core.",
                "io.mandate.shedlock.");
    }

    /** Whether a bean has such a method, or a field or a parameter of such a type. */
    private static boolean declares(
            ConfigurableListableBeanFactory beans, BiPredicate<Method, Class<?>> wanted, String... injected) {
        return Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                .flatMap(name -> Stream.ofNullable(typeOf(beans, name)))
                .map(ClassUtils::getUserClass)
                .filter(type -> !OF_SPRING.matcher(type.getName()).lookingAt())
                .anyMatch(type -> declares(type, wanted, injected));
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

    /** The provider and its configuration have ShedLock's types, whether or not the application uses them. */
    private static boolean isOfMandate(Class<?> type) {
        return type.getName().startsWith("io.mandate.shedlock.") || isOfPlatform(type);
    }

    private static boolean isOfPlatform(Class<?> type) {
        return OF_PLATFORM.matcher(type.getName()).lookingAt();
    }

    private static boolean declares(Class<?> type, BiPredicate<Method, Class<?>> wanted, String... injected) {
        try {
            return Stream.of(ReflectionUtils.getAllDeclaredMethods(type)).anyMatch(method -> wanted.test(method, type))
                    || Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                            .anyMatch(own -> !isOfMandate(own) && injects(own, injected));
        } catch (IllegalStateException | LinkageError | TypeNotPresentException memberOfMissingType) {
            return false;
        }
    }

    private static boolean hasGuardAndSchedule(Method method) {
        LeaderScheduled job = AnnotatedElementUtils.findMergedAnnotation(method, LeaderScheduled.class);
        return job != null && job.guarded();
    }

    /** Looks at the names of the types, which include those within a provider or a list. */
    private static boolean injects(Class<?> type, String... names) {
        Stream<Type> parameters = Stream.concat(
                        Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                .flatMap(member -> Stream.of(member.getGenericParameterTypes()));
        return Stream.concat(Stream.of(type.getDeclaredFields()).map(Field::getGenericType), parameters)
                .anyMatch(injected -> Stream.of(names).anyMatch(injected.getTypeName()::contains));
    }
}
