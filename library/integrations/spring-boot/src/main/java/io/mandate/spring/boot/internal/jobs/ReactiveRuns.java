package io.mandate.spring.boot.internal.jobs;

import io.micrometer.observation.Observation;
import java.util.Map;
import java.util.Objects;
import org.slf4j.MDC;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Flux;
import reactor.util.context.Context;

/**
 * Copies the Micrometer observation and the logging MDC of a job's run into the Reactor context of the publisher that
 * the job returns. It is a separate class because Reactor is an optional dependency.
 */
final class ReactiveRuns {
    /**
     * The context key of the observation. It copies {@code ObservationThreadLocalAccessor.KEY}, because that class
     * cannot be loaded without Micrometer's context propagation library.
     */
    private static final String OBSERVATION = "micrometer.observation";

    private ReactiveRuns() {}

    /** Returns a publisher whose context has the observation, and each entry of this thread's MDC under its MDC key. */
    static Object inContext(Object result, Observation observation) {
        Map<String, String> logged = Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
        Context context = Context.of(OBSERVATION, observation);
        for (Map.Entry<String, String> entry : logged.entrySet()) {
            context = context.putNonNull(entry.getKey(), entry.getValue());
        }
        return Flux.from(Objects.requireNonNull(
                                ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass()))
                        .toPublisher(result))
                .contextWrite(context);
    }
}
