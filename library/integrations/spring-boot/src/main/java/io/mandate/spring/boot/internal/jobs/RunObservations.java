package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.Objects;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;

/**
 * Wraps each run of a job in the same Micrometer observation that Spring creates for {@code @Scheduled} methods, so
 * that existing dashboards and conventions apply. Thread-safe.
 */
record RunObservations(ObservationRegistry registry, Object bean, Method method) {
    private static final ScheduledTaskObservationConvention CONVENTION =
            new DefaultScheduledTaskObservationConvention();

    /** Returns the observation of this thread's run. */
    Observation current() {
        return Objects.requireNonNullElse(registry.getCurrentObservation(), Observation.NOOP);
    }

    /**
     * Runs the work in an observation. Job, slot and token are high-cardinality values and not meter tags, because
     * Prometheus needs the same tags on all timers of one name, and Spring's own timers lack these.
     */
    void observe(Run run, RunWork work) throws Exception {
        ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(bean, method);
        Observation observation = ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
                .observation(null, CONVENTION, () -> context, registry)
                .highCardinalityKeyValue("mandate.job", run.job())
                .highCardinalityKeyValue("mandate.slot", run.slot().toString())
                .highCardinalityKeyValue(
                        "mandate.token", Long.toString(run.term().token()));
        Observation.CheckedRunnable<Exception> completed = () -> {
            work.run(run);
            context.setComplete(true);
        };
        observation.observeChecked(completed);
    }
}
