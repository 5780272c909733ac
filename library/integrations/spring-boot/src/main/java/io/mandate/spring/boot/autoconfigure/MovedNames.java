package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.spi.StoredElections;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.annotations.SpringClasses;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.spring.boot.internal.shedlock.ProviderLocks;
import java.lang.reflect.Method;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

/**
 * Computes the names of the elections and locks to include when the application moves to another store or name. They
 * come from annotations, properties, ShedLock and Spring Integration. The result can grow during startup, as more beans
 * are scanned. Thread-safe.
 */
final class MovedNames {
    /** The region (the prefix of the lock names) of the starter's lock registry for Spring Integration. */
    static final String REGISTRY = "locks";

    /** The class name of ShedLock's annotation. It is a string, because ShedLock is an optional dependency. */
    private static final String SCHEDULER_LOCK = ProviderLocks.SCHEDULER_LOCK;

    private static final String SHEDLOCK = "shedlock";

    private final MoveProperties properties;
    private final String defaultElection;
    private final ConfigurableListableBeanFactory beans;
    private final Set<String> inCode = ConcurrentHashMap.newKeySet();

    MovedNames(MoveProperties properties, String defaultElection, ConfigurableListableBeanFactory beans) {
        this.properties = properties;
        this.defaultElection = defaultElection;
        this.beans = beans;
    }

    /** Adds a name that the application has used in code. */
    void add(String name) {
        inCode.add(name);
    }

    void remove(String name) {
        inCode.remove(name);
    }

    /** Returns the {@link #configured} names, together with the names that were passed to {@link #add}. */
    NavigableSet<String> declared() {
        NavigableSet<String> names = configured();
        names.addAll(inCode);
        return names;
    }

    /** Returns the names in Mandate's annotations and properties. */
    NavigableSet<String> configured() {
        NavigableSet<String> names = new TreeSet<>(properties.also());
        if (isOnlyRename()) {
            names.add(defaultElection);
        } else {
            ApplicationCandidates candidates = beans.getBean(ApplicationCandidates.class);
            names.addAll(candidates.lockNames());
            candidates.all().forEach(candidate -> names.add(candidate.name()));
        }
        if (properties.except().stream().anyMatch(names::contains)) {
            throw new MandateConfigurationException(
                    "mandate.move.except names one of " + names + ", which would have a holder in each store.",
                    "List only locks of ShedLock or Spring Integration that this application does not use.");
        }
        return names;
    }

    /** Returns the names of the locks that the application takes through ShedLock and Spring Integration. */
    NavigableSet<String> ofIntegrations() {
        NavigableSet<String> names = new TreeSet<>();
        if (isOnlyRename()) {
            return names;
        }
        if (beans.containsBeanDefinition("mandateLockRegistry")) {
            names.add(REGISTRY);
        }
        if (ClassUtils.isPresent("io.mandate.shedlock.MandateLockProvider", beans.getBeanClassLoader())
                && !properties.also().contains(SHEDLOCK)
                && !properties.except().contains(SHEDLOCK)) {
            Stream.of(beans.getBeanDefinitionNames())
                    .flatMap(bean -> Stream.ofNullable(typeOf(bean)))
                    .filter(type -> !SpringClasses.include(type))
                    .forEach(type -> names.addAll(MethodIntrospector.selectMethods(
                                    type, (MethodIntrospector.MetadataLookup<String>) this::schedulerLock)
                            .values()));
        }
        properties.except().forEach(names::remove);
        return names;
    }

    /**
     * Whether the move only renames the default election within the same store. Such a move leaves the other elections
     * and the locks as they are.
     */
    private boolean isOnlyRename() {
        return properties.formerElection() != null && properties.from() == null;
    }

    private @Nullable Class<?> typeOf(String bean) {
        Object made = beans.containsSingleton(bean) ? beans.getSingleton(bean) : null;
        return made == null ? beans.getType(bean, false) : AopUtils.getTargetClass(made);
    }

    /**
     * Returns the name to move for a method's {@code @SchedulerLock}, or null if it has no such annotation. Each lock
     * is moved by its own name, because other applications may have ShedLock locks in the same store. Only if that name
     * is invalid or contains SpEL is the result the common parent of all ShedLock locks.
     */
    private @Nullable String schedulerLock(Method method) {
        MergedAnnotation<?> annotation = MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                .get(SCHEDULER_LOCK);
        if (!annotation.isPresent()) {
            return null;
        }
        String name = SHEDLOCK + "/" + beans.resolveEmbeddedValue(annotation.getString("name"));
        try {
            StoredElections.requireName(name);
            return name.contains("#{") ? SHEDLOCK : name;
        } catch (IllegalArgumentException cannotMoveAlone) {
            return SHEDLOCK;
        }
    }

    /** Returns the name of the default election; empty if there is none. */
    String defaultElection() {
        return defaultElection;
    }
}
