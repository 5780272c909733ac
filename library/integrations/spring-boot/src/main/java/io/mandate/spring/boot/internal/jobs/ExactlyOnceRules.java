package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.internal.shedlock.ProviderLocks;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.List;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/** Refuses a {@link GuardedJob} that would lose or double work, although each of its slots commits at most once. */
final class ExactlyOnceRules {
    private static final List<String> RETRIES = List.of(
            "org.springframework.resilience.annotation.Retryable",
            "org.springframework.retry.annotation.Retryable",
            "io.github.resilience4j.retry.annotation.Retry");

    private ExactlyOnceRules() {}

    /**
     * @param name the name under which the job has been stored until now
     * @param hasTimes false for a fixed delay, which never has more than one slot due
     * @throws IllegalArgumentException with the remedy
     */
    static void require(String name, Object bean, Method method, GuardedJob annotation, boolean hasTimes) {
        List<Class<?>> parameters = List.of(method.getParameterTypes());
        if (method.isAnnotationPresent(LeaderScheduled.class)) {
            throw new IllegalArgumentException("@GuardedJob has the schedule, so remove @LeaderScheduled");
        } else if (annotation.name().isEmpty()) {
            throw new IllegalArgumentException(
                    "without a name, renaming its bean or method would make it a second job, which repeats its"
                            + " slots: add name = \""
                            + name + "\", which it has had until now");
        } else if (annotation.missedRuns() == MissedRuns.CATCH_UP
                && hasTimes
                && !parameters.contains(Instant.class)
                && !parameters.contains(Run.class)) {
            throw new IllegalArgumentException(
                    "after an outage it runs once for each missed slot, but cannot know for which: give the method"
                            + " an Instant parameter and use that in place of the clock, or set missedRuns ="
                            + " MissedRuns.LATEST for a single run");
        } else if (ProviderLocks.intercepts(bean, method)) {
            throw new IllegalArgumentException(
                    "a held @SchedulerLock would skip slots, which then count as done: remove it, and the"
                            + " calls of LockAssert. To leave ShedLock"
                            + " in a rolling deployment, first deploy @Scheduled with @LeaderOnly beside it");
        } else if (!parameters.contains(Pieces.class) && (retries(method) || retries(AopUtils.getTargetClass(bean)))) {
            throw new IllegalArgumentException(
                    "a retry within the job's transaction would commit the writes of its failed attempts too:"
                            + " remove @Retryable or @Retry from the method and its class, because the job retries"
                            + " by itself");
        }
    }

    private static boolean retries(AnnotatedElement element) {
        return RETRIES.stream().anyMatch(MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY)::isPresent);
    }
}
