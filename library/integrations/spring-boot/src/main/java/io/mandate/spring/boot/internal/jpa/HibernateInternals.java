package io.mandate.spring.boot.internal.jpa;

import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import org.hibernate.Filter;
import org.hibernate.Version;
import org.hibernate.internal.FilterImpl;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.persister.entity.JoinedSubclassEntityPersister;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Isolates the uses of Hibernate's internal classes that refreshing entities needs. Each has a fallback for Hibernate
 * versions that lack the class.
 */
final class HibernateInternals {
    private static final boolean HAS_FILTER =
            isPresent("org.hibernate.internal.FilterImpl") && ClassUtils.hasMethod(FilterImpl.class, "getParameters");
    private static final boolean HAS_JOINED = isPresent("org.hibernate.persister.entity.JoinedSubclassEntityPersister");

    static {
        if (!HAS_JOINED) {
            LoggerFactory.getLogger(HibernateInternals.class)
                    .warn(
                            "hibernate-not-understood version={} consequence=\"a fence can miss changes"
                                    + " in joined tables that are mapped in XML\""
                                    + " remedy=\"upgrade Mandate, or map them with @Inheritance\"",
                            Version.getVersionString());
        }
    }

    private HibernateInternals() {}

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, HibernateInternals.class.getClassLoader());
    }

    /** Returns a filter's parameter values, which the public API exposes only since Hibernate 7. */
    @SuppressWarnings("deprecation")
    static Map<String, ?> parametersOf(Filter filter) {
        if (HAS_FILTER && filter instanceof FilterImpl own) {
            return own.getParameters();
        }
        Method value = ClassUtils.getMethod(filter.getClass(), "getParameterValue", String.class);
        Map<String, @Nullable Object> values = new HashMap<>();
        filter.getFilterDefinition()
                .getParameterNames()
                .forEach(name -> values.put(name, ReflectionUtils.invokeMethod(value, filter, name)));
        return values;
    }

    /**
     * Whether an entity uses joined inheritance, with a table for each class. It prefers Hibernate's persister to the
     * annotation, because a mapping in XML has no annotation.
     */
    static boolean isJoined(EntityPersister mapping, Class<?> entity) {
        if (HAS_JOINED) {
            return mapping instanceof JoinedSubclassEntityPersister;
        }
        Inheritance inheritance = AnnotationUtils.findAnnotation(entity, Inheritance.class);
        return inheritance != null && inheritance.strategy() == InheritanceType.JOINED;
    }
}
