package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Term;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.job.GuardedRuns;
import io.mandate.election.job.JobPartition;
import io.mandate.election.job.Pieces;
import io.mandate.election.job.SessionGuard;
import io.mandate.spring.boot.internal.annotations.Interception;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.calls.Coroutines;
import io.mandate.spring.boot.internal.calls.JobResults;
import io.mandate.spring.boot.internal.calls.ReactiveCalls;
import io.mandate.spring.boot.internal.calls.TermScope;
import io.mandate.spring.boot.internal.sessions.GuardReports;
import io.mandate.spring.boot.internal.sessions.GuardReports.Form;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import jakarta.annotation.PostConstruct;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.event.EventListener;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Invokes a {@code LeaderScheduled} or {@code GuardedJob} method for one run of its job, and supplies the method's
 * arguments. If the method returns a future or a reactive type, or is a Kotlin {@code suspend} function, the run blocks
 * until that result completes.
 */
public final class JobMethod implements RunWork {
    /**
     * The annotations that a job must not have. With them, Spring would also call the method on every instance, outside
     * the job.
     */
    private static final List<Class<? extends Annotation>> OTHER_CALLERS =
            List.of(Scheduled.class, Schedules.class, EventListener.class, PostConstruct.class);

    private static final CallerWarning PARTLY_GUARDED = new CallerWarning(
            JobMethod.class,
            "job-is-partly-guarded",
            "a replaced leader can commit through R2DBC, and on the threads of Reactor or of coroutines",
            "write through JDBC on the job's thread or in Spring's executors, or pass the term to a guard");

    private final Object bean;
    private final Method method;
    private final boolean suspends;
    private final RunObservations observations;
    private final SchedulerLockFirst schedulerLock;
    private final GuardReports.Report report;

    /** Supplies the guard for the runs of a {@code GuardedJob}; null for any other job. */
    private final @Nullable Supplier<GuardedRuns> guarded;

    /** The guard of a job that is guarded without a change to its transactions; null for any other job. */
    private final @Nullable SessionGuard sessionGuard;

    /** @throws IllegalArgumentException if the method cannot be a job */
    JobMethod(
            Object bean,
            Method declared,
            ObservationRegistry registry,
            GuardReports reports,
            @Nullable Supplier<GuardedRuns> guarded,
            @Nullable SessionGuard sessionGuard) {
        this.sessionGuard = sessionGuard;
        this.guarded = guarded;
        this.report =
                reports.create(guarded != null ? Form.EXACTLY_ONCE : sessionGuard != null ? Form.SESSION : Form.NONE);
        this.bean = bean;
        this.method = AopUtils.selectInvocableMethod(declared, bean.getClass());
        this.suspends = KotlinDetector.isSuspendingFunction(declared);
        this.observations = new RunObservations(registry, bean, declared);
        this.schedulerLock = new SchedulerLockFirst(bean, method);
        ReflectionUtils.makeAccessible(method);
        requireSignature();
        for (Class<? extends Annotation> other : OTHER_CALLERS) {
            if (AnnotatedElementUtils.hasAnnotation(declared, other)) {
                throw new IllegalArgumentException(
                        "with @" + other.getSimpleName() + " a job would also run outside of its term");
            }
        }
        if (AnnotatedElementUtils.hasAnnotation(declared, Async.class) || Interception.isAsynchronous(bean, declared)) {
            throw new IllegalArgumentException("with @Async on its method, class or interface a job would run"
                    + " outside of its term; it has a thread of its own anyway");
        }
        if (sessionGuard != null && (suspends || Calls.isReactive(method.getReturnType()))) {
            warnOfOtherThreads(declared);
        }
    }

    /** Warns of a method that continues on threads to which the session guard does not follow it. */
    public static void warnOfOtherThreads(Method method) {
        PARTLY_GUARDED.log("method=" + ClassUtils.getQualifiedMethodName(method));
    }

    boolean countsOnce() {
        return guarded != null;
    }

    public boolean isGuardedAsItIs() {
        return sessionGuard != null;
    }

    public GuardReports.Report report() {
        return report;
    }

    private void requireSignature() {
        List<Class<?>> parameters =
                List.of(method.getParameterTypes()).subList(0, method.getParameterCount() - (suspends ? 1 : 0));
        if (!Set.of(Run.class, Term.class, Instant.class, JobPartition.class, Pieces.class)
                        .containsAll(parameters)
                || (guarded == null && takesPieces())) {
            throw new IllegalArgumentException("a job takes at most a Run, a Term, an Instant and a JobPartition, and a"
                    + " @GuardedJob also Pieces: remove the method's other parameters");
        }
        Class<?> result = method.getReturnType();
        if (guarded != null && result != void.class) {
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
        } else if (schedulerLock.exists()) {
            throw new IllegalArgumentException("@SchedulerLock would skip all partitions except one: deploy the job"
                    + " without that annotation first, and then with partitions");
        }
    }

    private boolean takesPieces() {
        return List.of(method.getParameterTypes()).contains(Pieces.class);
    }

    @Override
    public void run(Run run) throws Exception {
        (guarded == null ? (RunWork) this::runObserved : GuardedRuns.inOwnPool(this::runObserved)).run(run);
    }

    private void runObserved(Run run) throws Exception {
        observations.observe(run, observation -> {
            TermScope current = TermScope.enter(run.term());
            try {
                if (sessionGuard != null) {
                    report.observe(sessionGuard, guard -> {
                        guard.around(same -> call(run, current, observation)).run(run);
                        return run;
                    });
                } else if (guarded == null) {
                    call(run, current, observation);
                } else {
                    schedulerLock.run(run, arguments(run, run), same -> runGuarded(guarded.get(), run));
                }
            } catch (UndeclaredThrowableException checked) {
                ReflectionUtils.rethrowException(checked.getUndeclaredThrowable());
            } finally {
                current.leave();
            }
        });
    }

    private void runGuarded(GuardedRuns runs, Run run) throws Exception {
        if (takesPieces()) {
            runs.inPieces(run, pieces -> invoke(run, pieces));
        } else {
            runs.whole(run, same -> invoke(run, run));
        }
    }

    private void call(Run run, TermScope current, Observation observation) throws Exception {
        Object result = suspends
                ? Coroutines.runBlocking(current, continuation -> invoke(run, SuspendingRuns.withMdc(continuation)))
                : invoke(run, run);
        switch (result) {
            case CompletionStage<?> stage -> JobResults.await(stage.toCompletableFuture());
            case Future<?> future -> JobResults.await(future);
            case Object stream
            when Calls.isReactive(stream.getClass()) ->
                JobResults.await(ReactiveCalls.subscribe(current, ReactiveRuns.inContext(stream, observation)));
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
