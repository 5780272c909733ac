package io.mandate.spring.boot;

import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code mandate.jobs.*}, which apply to all {@link LeaderScheduled} methods.
 *
 * @param enabled Whether this instance runs jobs.
 * @param spread Whether each job has its own election, so that jobs can run on different instances. Such jobs cannot
 *     share a guarded resource.
 * @param waitForReady Whether jobs start only when the application is ready, that is, after its runners have returned.
 * @param lateTolerance How long after its due time a run may still start, for jobs that skip missed runs. The
 *     annotation of a job can override it.
 * @param timeLimit Maximum duration of a run, after which the run is interrupted and counts as failed. By default there
 *     is no limit. The annotation of a job can override it.
 */
@ConfigurationProperties(prefix = "mandate.jobs", ignoreUnknownFields = false)
public record JobProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("false") boolean spread,
        @DefaultValue("false") boolean waitForReady,
        @DefaultValue("1m") Duration lateTolerance,
        @Nullable Duration timeLimit) {
    /**
     * Accepts additional properties only so that Spring Boot does not reject them as unknown; they are read where they
     * are needed. They are not record components, because a new component would break applications' record patterns.
     */
    @ConstructorBinding
    @SuppressWarnings("UnusedVariable")
    JobProperties(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("false") boolean spread,
            @DefaultValue("false") boolean waitForReady,
            @DefaultValue("1m") Duration lateTolerance,
            @Nullable Duration timeLimit,
            @DefaultValue("false") boolean guarded,
            @DefaultValue Set<String> unguardedDataSources,
            @Nullable Integer transactionsMax,
            @Nullable Integer partitionsAtOnce,
            @Nullable Duration failureMessagesKept) {
        this(enabled, spread, waitForReady, lateTolerance, timeLimit);
    }
}
