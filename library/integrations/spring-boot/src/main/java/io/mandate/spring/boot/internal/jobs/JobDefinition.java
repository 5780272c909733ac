package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.Run;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.checks.JobObserver.Policies;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A job, as an annotation or a wrapper declares it.
 *
 * @param origin names the declaration in messages
 */
public record JobDefinition(String name, String origin, Timing timing, JobThreads threads, JobGuard guard, Body body) {
    /**
     * When the job runs.
     *
     * @param schedule is asked each time that the application joins the election
     * @param limits sets the durations in which the job differs from the application's defaults
     */
    public record Timing(
            Supplier<Schedule> schedule, Policies policies, boolean spread, Consumer<ScheduleBuilder> limits) {}

    /** The application's work for one run. */
    public interface Body {
        /** Does the work. The pieces are null unless the job commits in pieces. */
        void run(Run run, @Nullable Pieces pieces) throws Exception;
    }

    /** Whether the job stays with Spring's scheduler, so that its runs go on after their term. */
    boolean lasts() {
        return guard.lasts();
    }

    /** Returns the exception that fails the startup, because a job was declared wrongly. */
    public static MandateConfigurationException refused(String origin, RuntimeException reason) {
        return new MandateConfigurationException(reason, "Correct " + origin + ", or the properties mandate.jobs.*.");
    }
}
