package io.mandate.spring.boot.internal;

import java.util.Set;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The properties that say which jobs and data sources the session guard covers. They are bound here, because bean
 * post-processors need them before the configuration properties beans exist.
 *
 * @param coversAllJobs {@value #ALL_JOBS}
 * @param unguardedDataSources {@value #UNGUARDED_DATA_SOURCES}, which names beans
 */
public record SessionGuarding(boolean coversAllJobs, Set<String> unguardedDataSources) {
    public static final String ALL_JOBS = "mandate.jobs.guarded";
    static final String UNGUARDED_DATA_SOURCES = "mandate.jobs.unguarded-data-sources";

    public static SessionGuarding of(Environment environment) {
        Binder properties = Binder.get(environment);
        return new SessionGuarding(
                properties.bind(ALL_JOBS, Boolean.class).orElse(false),
                Set.copyOf(properties
                        .bind(UNGUARDED_DATA_SOURCES, Bindable.setOf(String.class))
                        .orElse(Set.of())));
    }
}
