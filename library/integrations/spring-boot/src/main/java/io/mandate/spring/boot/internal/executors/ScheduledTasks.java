package io.mandate.spring.boot.internal.executors;

import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.spring.boot.internal.calls.Invocations;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;

/**
 * The advice on a scheduler's proxy. It gives the session guard to the tasks that a job submits for one execution, or
 * tells the scheduler's task decorator what that cannot see.
 *
 * <ul>
 *   <li>A task that is to be repeated outlives the run, so with the run's guard it would be refused after the next
 *       change of leader. A decorator sees the first execution of a cron task as a task that runs once.
 *   <li>{@code SimpleAsyncTaskScheduler} decorates a delayed task only when it is due, and on its own thread.
 * </ul>
 *
 * @param isDecorated whether the scheduler's decorator hands the guard over
 */
record ScheduledTasks(boolean isDecorated) implements MethodInterceptor {
    private static final Set<String> ONCE =
            Set.of("schedule", "execute", "submit", "submitCompletable", "submitListenable");
    private static final Set<String> REPEATING = Set.of("scheduleAtFixedRate", "scheduleWithFixedDelay");

    /** The class of the task that this thread is scheduling, which the scheduler hides from its decorator. */
    private static final ScopedValue<Class<?>> KIND = ScopedValue.newInstance();

    /**
     * Returns the class of the task that this thread is scheduling, or one class for all tasks that no proxy has seen.
     */
    static Class<?> kindOfTask() {
        return KIND.orElse(Runnable.class);
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Method method = call.getMethod();
        Object[] arguments = call.getArguments();
        if (!SessionGuard.isActive() || arguments.length == 0 || arguments[0] == null) {
            return call.proceed();
        } else if (REPEATING.contains(method.getName())
                || List.of(method.getParameterTypes()).contains(Trigger.class)) {
            return Unguarded.call(() -> Invocations.proceed(call)).orElse(null);
        } else if (!ONCE.contains(method.getName())) {
            return call.proceed();
        }
        TaskScheduler scheduler = (TaskScheduler) Objects.requireNonNull(call.getThis());
        Optional<Instant> due = dueTime(arguments);
        if (isDecorated && !(scheduler instanceof SimpleAsyncTaskExecutor && due.isPresent())) {
            return ScopedValue.where(KIND, arguments[0].getClass()).call(call::proceed);
        }
        return submitGuarded(
                call,
                due.map(time -> Duration.between(scheduler.getClock().instant(), time))
                        .orElse(Duration.ZERO),
                AsyncCalls.awaitedFor(scheduler));
    }

    private static Optional<Instant> dueTime(Object[] arguments) {
        return switch (arguments[arguments.length - 1]) {
            case Instant time -> Optional.of(time);
            case Date time -> Optional.of(time.toInstant());
            case null, default -> Optional.empty();
        };
    }

    private static @Nullable Object submitGuarded(MethodInvocation call, Duration delay, Duration awaitedFor)
            throws Throwable {
        Object task = call.getArguments()[0];
        CompletableFuture<Optional<Object>> accepted = new CompletableFuture<>();
        TaskSubmission submission = new TaskSubmission(task.getClass(), delay, () -> willNotRun(accepted), awaitedFor);
        Class<?> declared = call.getMethod().getParameterTypes()[0];
        if (declared == Runnable.class) {
            call.getArguments()[0] =
                    AsyncCalls.handedOver((Runnable) task, once -> SessionGuard.handOver(once, submission));
        } else if (declared == Callable.class) {
            call.getArguments()[0] = SessionGuard.handOver((Callable<?>) task, submission);
        }
        try {
            Object future = call.proceed();
            accepted.complete(Optional.ofNullable(future));
            return future;
        } finally {
            // This has an effect only if the scheduler has rejected the task.
            accepted.cancel(false);
        }
    }

    private static boolean willNotRun(CompletableFuture<Optional<Object>> accepted) {
        return accepted.isDone()
                && (accepted.isCancelled()
                        || (accepted.join().orElse(null) instanceof Future<?> future && future.isCancelled()));
    }
}
