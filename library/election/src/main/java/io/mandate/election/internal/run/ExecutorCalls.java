package io.mandate.election.internal.run;

import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.spi.jdbc.TaskSubmission;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the calls of an executor's proxy. The tasks that guarded work submits for one execution get its guards, and
 * all others stay as they are. Thread-safe.
 */
public record ExecutorCalls(Executor target) {
    /** Marks the proxies. */
    public interface Followed {}

    private static final Set<String> ONCE =
            Set.of("execute", "submit", "submitCompletable", "submitListenable", "schedule", "invokeAll", "invokeAny");

    private static final Set<String> REPEATING = Set.of("scheduleAtFixedRate", "scheduleWithFixedDelay");

    private static final Set<Executor> DECLARED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private static final CallerWarning NOT_WRAPPED = new CallerWarning(
            ExecutorCalls.class,
            "task-not-followed",
            "a comparable task does not get the guard of its job, because a priority queue needs it as it is",
            "let the task run what SessionGuard.handOver has returned on the job's thread");

    public static <E extends Executor> E proxy(E executor, Class<E> type) {
        ExecutorCalls calls = new ExecutorCalls(executor);
        return Proxies.of(type, Followed.class, calls::call);
    }

    public static void declareUnguarded(Executor executor) {
        DECLARED.add(executor);
    }

    public static boolean isDeclaredUnguarded(Executor executor) {
        return DECLARED.contains(executor);
    }

    /** Whether a guarded task has to stay as it is, which is logged. */
    public static boolean mustStay(Runnable task) {
        if (task instanceof Comparable) {
            NOT_WRAPPED.log("type=" + task.getClass().getName());
        }
        return task instanceof Comparable;
    }

    public @Nullable Object call(Method method, Object[] arguments) throws Exception {
        RunContext giver = RunContext.current();
        if ((giver.sessions() == null && giver.transactions() == null)
                || arguments.length == 0
                || arguments[0] == null) {
            return Proxies.forward(target, method, arguments);
        } else if (REPEATING.contains(method.getName())) {
            // A repeating task outlives the run, and so does a thread that the executor starts for it.
            return giver.unguarded().call(() -> Proxies.forward(target, method, arguments));
        } else if (!ONCE.contains(method.getName())) {
            return Proxies.forward(target, method, arguments);
        }
        CompletableFuture<BooleanSupplier> willNotRun = new CompletableFuture<>();
        Duration delay = method.getName().equals("schedule")
                        && arguments[arguments.length - 1] instanceof TimeUnit unit
                        && arguments[1] instanceof Long amount
                ? Duration.ofNanos(unit.toNanos(amount))
                : Duration.ZERO;
        TaskSubmission submission = new TaskSubmission(
                arguments[0].getClass(),
                delay,
                () -> willNotRun.getNow(() -> false).getAsBoolean(),
                Duration.ZERO);
        Object[] handed = arguments.clone();
        handed[0] = handOver(method.getParameterTypes()[0], arguments[0], submission);
        try {
            Object result = Proxies.forward(target, method, handed);
            if (!method.getName().startsWith("invoke")) {
                willNotRun.complete(() -> (result instanceof Future<?> future && future.isCancelled())
                        || (target instanceof ExecutorService service && service.isTerminated()));
            }
            return result;
        } finally {
            // The task was rejected, or the call has waited for all its tasks.
            willNotRun.complete(() -> true);
        }
    }

    private static Object handOver(Class<?> declared, Object given, TaskSubmission submission) {
        RunContext giver = RunContext.current();
        boolean withTransactions = submission.delay().compareTo(Duration.ZERO) <= 0;
        if (declared == Callable.class) {
            return giver.forTask((Callable<?>) given, submission, withTransactions);
        } else if (declared == Collection.class) {
            return ((Collection<?>) given)
                    .stream()
                            .map(task -> task instanceof Callable ? handOver(Callable.class, task, submission) : task)
                            .toList();
        } else if (declared != Runnable.class || mustStay((Runnable) given)) {
            return given;
        }
        Callable<Object> handed = giver.forTask(Executors.callable((Runnable) given), submission, withTransactions);
        return (Runnable) () -> {
            try {
                handed.call();
            } catch (RuntimeException failure) {
                throw failure;
            } catch (Exception undeclared) {
                throw new UndeclaredThrowableException(undeclared);
            }
        };
    }
}
