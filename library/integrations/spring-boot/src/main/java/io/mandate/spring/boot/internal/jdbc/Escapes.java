package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.spi.retry.LogText;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Warns of work that a team may believe to be under the session guard, and that is not (invariant J7). Thread-safe. */
public final class Escapes {

    private static final String R2DBC = "io.r2dbc.spi.ConnectionFactory";

    private static final CallerWarning OWN_THREADS = new CallerWarning(
            Escapes.class,
            "job-may-use-own-threads",
            "the session guard does not follow a task to this executor, so a replaced leader could commit there",
            "if a session-guarded job writes through it, submit SessionGuard.handOver(task) on the job's thread, or use"
                    + " a ThreadPoolTaskExecutor bean; an exactly-once job must write on its own thread");
    private static final CallerWarning REACTIVE = new CallerWarning(
            Escapes.class,
            "r2dbc-not-guarded",
            "the session guard covers only JDBC, so a replaced leader can commit through this connection factory",
            "let jobs write through a DataSource");

    private static final CallerWarning OWN_CALLS = new CallerWarning(
            Escapes.class,
            "own-calls-not-guarded",
            "the job's runs are guarded, but its bean has no proxy,"
                    + " so your own calls of the method run on any instance without the guard",
            "if you call it, let neither its class nor its scheduled methods and listeners be final," + " private or"
                    + " static");

    private static final CallerWarning PARTLY_GUARDED = new CallerWarning(
            Escapes.class,
            "job-is-partly-guarded",
            "a replaced leader can commit through R2DBC, and on the threads of Reactor",
            "write through JDBC on the job's thread or in Spring's executors, or pass the term to a guard");

    private Escapes() {}

    /** Warns of a method that continues on threads to which the session guard does not follow it. */
    public static void warnOfOtherThreads(Method method) {
        PARTLY_GUARDED.log("method=" + ClassUtils.getQualifiedMethodName(method));
    }

    public static void warnOfOwnCalls(Method method) {
        OWN_CALLS.log("method=" + ClassUtils.getQualifiedMethodName(method));
    }

    /** Warns of the ways in which a bean's session-guarded job can be seen to reach a database without the guard. */
    public static void warnOfOtherWays(ConfigurableListableBeanFactory beans, String jobBean) {
        if (ClassUtils.isPresent(R2DBC, beans.getBeanClassLoader())) {
            Class<?> factory = ClassUtils.resolveClassName(R2DBC, beans.getBeanClassLoader());
            for (String name : beans.getBeanNamesForType(factory, true, false)) {
                REACTIVE.log("bean=" + LogText.word(name));
            }
        }
        ownClassesOf(beans, jobBean).forEach((name, type) -> {
            try {
                ReflectionUtils.doWithFields(type, Escapes::warnOfExecutor, field -> isExecutor(field, beans, name));
            } catch (IllegalStateException fieldOfMissingType) {
                // The class cannot be examined, which must not stop the start.
            }
        });
    }

    /** Whether a field of a bean has an executor that the guard does not follow, as one of Spring's that is no bean. */
    private static boolean isExecutor(Field field, ConfigurableListableBeanFactory beans, String owner) {
        if (field.getDeclaringClass().getName().startsWith("org.springframework.")
                || !Executor.class.isAssignableFrom(field.getType())) {
            return false;
        } else if (ExecutorService.class.isAssignableFrom(field.getType())) {
            return true;
        }
        Object bean = beans.getSingleton(owner);
        Object target = bean == null ? null : Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean);
        Object value = field.getDeclaringClass().isInstance(target) && field.trySetAccessible()
                ? ReflectionUtils.getField(field, target)
                : null;
        return (value instanceof ExecutorService || value instanceof AsyncTaskExecutor)
                && !AopUtils.isAopProxy(value)
                && Stream.of(beans.getBeanNamesForType(Executor.class, false, false))
                        .noneMatch(name -> beans.getSingleton(name) == value);
    }

    private static void warnOfExecutor(Field field) {
        OWN_THREADS.log("field=" + field.getDeclaringClass().getName() + "." + field.getName());
    }

    /**
     * Returns the class of a bean, and those of the beans that it depends on which come from the same jar or folder.
     * Warns of the executors among the beans that these use.
     */
    private static Map<String, Class<?>> ownClassesOf(ConfigurableListableBeanFactory beans, String first) {
        Map<String, Class<?>> own = new HashMap<>();
        Set<String> seen = new HashSet<>(List.of(first));
        Object origin = null;
        for (Deque<String> open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
            String name = open.remove();
            Class<?> type = beans.containsBean(name) ? AutoProxyUtils.determineTargetClass(beans, name) : null;
            if (type == null) {
                continue;
            }
            if (ExecutorService.class.isAssignableFrom(type)) {
                OWN_THREADS.log("bean=" + LogText.word(name));
            }
            Object source = ClassUtils.getUserClass(type).getProtectionDomain().getCodeSource();
            origin = own.isEmpty() ? source : origin;
            if (Objects.equals(origin, source)) {
                own.put(name, ClassUtils.getUserClass(type));
                for (String dependency : beans.getDependenciesForBean(name)) {
                    if (seen.add(dependency)) {
                        open.add(dependency);
                    }
                }
            }
        }
        return own;
    }
}
