package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Term;
import io.mandate.election.job.JobPartition;
import io.mandate.election.job.Pieces;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.calls.Coroutines;
import io.mandate.spring.boot.internal.calls.JobResults;
import io.mandate.spring.boot.internal.calls.ReactiveCalls;
import io.mandate.spring.boot.internal.executors.AsyncCalls;
import io.mandate.spring.boot.internal.jdbc.Escapes;
import io.mandate.spring.boot.internal.shedlock.ProviderLocks;
import io.micrometer.observation.ObservationRegistry;
import jakarta.annotation.PostConstruct;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.event.EventListener;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ReflectionUtils;

/**
 * Invokes a {@code LeaderScheduled} or {@code GuardedJob} method for one run of its job, and supplies the method's
 * arguments. If the method returns a future or a reactive type, or is a Kotlin {@code suspend} function, the run blocks
 * until that result completes.
 */
final class JobMethod implements JobDefinition.Body {
    /**
     * The annotations that a job must not have. With them, Spring would also call the method on every instance, outside
     * the job.
     */
    private static final List<Class<? extends Annotation>> OTHER_CALLERS =
            List.of(Scheduled.class, Schedules.class, EventListener.class, PostConstruct.class);

    private final Object bean;
    private final Method method;
    private final boolean suspends;
    private final RunObservations observations;

    /** @throws IllegalArgumentException if the method cannot be a job with this guard */
    JobMethod(Object bean, Method declared, JobGuard guard, ObservationRegistry registry) {
        this.bean = bean;
        this.method = AopUtils.selectInvocableMethod(declared, bean.getClass());
        this.suspends = KotlinDetector.isSuspendingFunction(declared);
        this.observations = new RunObservations(registry, bean, declared);

        ReflectionUtils.makeAccessible(method);
        requireSignature(guard instanceof JobGuard.Transaction);
        for (Class<? extends Annotation> other : OTHER_CALLERS) {
            if (AnnotatedElementUtils.hasAnnotation(declared, other)) {
                throw new IllegalArgumentException(
                        "with @" + other.getSimpleName() + " a job would also run outside of its term");
            }
        }
        if (AnnotatedElementUtils.hasAnnotation(declared, Async.class) || AsyncCalls.isAsynchronous(bean, declared)) {
            throw new IllegalArgumentException("with @Async on its method, class or interface a job would run"
                    + " outside of its term; it has a thread of its own anyway");
        }
        if (guard instanceof JobGuard.Session && Calls.isReactive(method.getReturnType())) {
            Escapes.warnOfOtherThreads(declared);
        }
    }

    private void requireSignature(boolean countsOnce) {
        List<Class<?>> parameters =
                List.of(method.getParameterTypes()).subList(0, method.getParameterCount() - (suspends ? 1 : 0));
        if (!Set.of(Run.class, Term.class, Instant.class, JobPartition.class, Pieces.class)
                        .containsAll(parameters)
                || (!countsOnce && parameters.contains(Pieces.class))) {
            throw new IllegalArgumentException("a job takes at most a Run, a Term, an Instant and a JobPartition, and a"
                    + " @GuardedJob also Pieces: remove the method's other parameters");
        }
        Class<?> result = method.getReturnType();
        if (countsOnce && result != void.class) {
            throw new IllegalArgumentException("an exactly-once job returns nothing and must not suspend, because its"
                    + " transaction is bound to one thread");
        }
        if (!suspends && result != void.class && !Calls.isFuture(result) && !Calls.isReactive(result)) {
            throw new IllegalArgumentException(
                    "a job returns nothing, a future, or with Reactor a reactive type, but no " + result.getName());
        }
    }

    /** @throws IllegalArgumentException if the method cannot run concurrently, once for each partition */
    void requirePartitionable() {
        if (Stream.of(method.getParameterTypes()).noneMatch(Set.of(JobPartition.class, Run.class)::contains)) {
            throw new IllegalArgumentException("each partition would do all the work, because the method does not know"
                    + " its share: give it a JobPartition parameter");
        } else if (ProviderLocks.intercepts(bean, method)) {
            throw new IllegalArgumentException("@SchedulerLock would skip all partitions except one: deploy the job"
                    + " without that annotation first, and then with partitions");
        }
    }

    /** Runs work in the observation of one run. */
    void observe(Run run, RunWork work) throws Exception {
        observations.observe(run, work);
    }

    /** As {@link #observe}, for an exactly-once job, which has to know the threads of its parallel streams. */
    void observeInOwnPool(Run run, RunWork work) throws Exception {
        FrameworkJobs.inOwnPool(same -> observe(run, work)).run(run);
    }

    @Override
    public void run(Run run, @Nullable Pieces pieces) throws Exception {
        Object result = suspends
                ? Coroutines.runBlocking(continuation -> invoke(run, SuspendingRuns.withMdc(continuation)))
                : invoke(run, pieces == null ? run : pieces);
        switch (result) {
            case CompletionStage<?> stage -> JobResults.await(stage.toCompletableFuture());
            case Future<?> future -> JobResults.await(future);
            case Object stream
            when Calls.isReactive(stream.getClass()) ->
                JobResults.await(
                        ReactiveCalls.subscribe(run.term(), ReactiveRuns.inContext(stream, observations.current())));
            case null, default -> {}
        }
    }

    private @Nullable Object invoke(Run run, Object other) {
        return ReflectionUtils.invokeMethod(method, bean, arguments(run, other));
    }

    /**
     * Returns the method's arguments for a run.
     *
     * @param other the argument for a parameter that does not come from the run: the pieces, or a coroutine's
     *     continuation
     */
    private Object[] arguments(Run run, Object other) {
        Map<Class<?>, Object> offered = Map.of(
                Run.class,
                run,
                Term.class,
                run.term(),
                Instant.class,
                run.slot(),
                JobPartition.class,
                JobPartition.of(run));
        return Stream.of(method.getParameterTypes())
                .map(type -> offered.getOrDefault(type, other))
                .toArray();
    }
}
