package io.mandate.spring.boot;

import io.mandate.spring.boot.internal.JobSettings;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * A bean with five of the properties {@code mandate.jobs.*}, which apply to all {@link LeaderScheduled} methods.
 *
 * @param enabled Whether this instance runs jobs.
 * @param spread Whether each job has its own election, so that jobs can run on different instances. Such jobs cannot
 *     share a guarded resource. It does not apply to '@Scheduled', and an exactly-once job that has run before needs a
 *     move.
 * @param waitForReady Whether jobs start only when the application is ready, that is, after its runners have returned.
 * @param lateTolerance How long after its due time a run may still start, for jobs that skip missed runs. The
 *     annotation of a job can override it.
 * @param timeLimit Maximum duration of a run, after which the run is interrupted and counts as failed. By default there
 *     is no limit. The annotation of a job can override it.
 * @apiNote Kept for compatibility.
 */
@ConfigurationProperties(JobSettings.PREFIX)
public record JobProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("false") boolean spread,
        @DefaultValue("false") boolean waitForReady,
        @DefaultValue("1m") Duration lateTolerance,
        @Nullable Duration timeLimit) {}
