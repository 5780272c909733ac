package io.mandate.spring.boot.internal.calls;

import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.run.Terms;
import io.mandate.spring.boot.LockNotAcquiredException;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.util.ClassUtils;

/**
 * Runs an intercepted {@code LeaderOnly} or {@code WithLock} call. It obtains an {@link Admission} from a {@link Gate},
 * enters its term, and invokes the method. The admission is held until the method has returned, any future or reactive
 * result has completed, and the transactions that the call has worked in have ended.
 */
public final class Calls {
    /** The class by which the starter recognizes Spring's optional support for transactions. */
    public static final String TRANSACTION_MANAGER = "org.springframework.transaction.TransactionManager";

    static final boolean TRANSACTIONS = isPresent(TRANSACTION_MANAGER);
    public static final boolean JDBC = isPresent("org.springframework.jdbc.datasource.ConnectionHolder");

    private static final boolean REACTOR = isPresent("reactor.core.publisher.Flux");
    private static final boolean COROUTINES =
            isPresent("kotlinx.coroutines.reactor.MonoKt") && isPresent("kotlin.reflect.full.KCallables");

    private static final Set<String> STREAMS = Set.of(
            "org.reactivestreams.Publisher", "java.util.concurrent.Flow$Publisher", "kotlinx.coroutines.flow.Flow");

    private final ListableBeanFactory beans;

    public Calls(ListableBeanFactory beans) {
        this.beans = beans;
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, Calls.class.getClassLoader());
    }

    public static boolean isFuture(Class<?> type) {
        return Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type);
    }

    /** Whether this is a reactive type, such as {@code Mono}, whose work starts only when somebody subscribes. */
    public static boolean isReactive(Class<?> type) {
        return REACTOR && !isFuture(type) && ReactiveCalls.knows(type);
    }

    /**
     * Whether the method is a suspending function or returns a stream, and the class path lacks the libraries (Reactor,
     * and its Kotlin support) that are needed to track its work after the call has returned.
     */
    public static boolean needsReactor(Method method) {
        Class<?> type = method.getReturnType();
        if (KotlinDetector.isSuspendingFunction(method)) {
            return !COROUTINES;
        }
        return !isReactive(type)
                && ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                        .map(Class::getName)
                        .anyMatch(STREAMS::contains);
    }

    /** Whether the caller expects a value, so that the call cannot be skipped. */
    public static boolean hasResult(Method method) {
        MethodParameter result = new MethodParameter(method, -1);
        return isReactive(method.getReturnType())
                ? ResolvableType.forMethodParameter(result).getGeneric().toClass() != Void.class
                : result.getParameterType() != void.class;
    }

    /** Whether the work of a call begins only with a subscription to its result. */
    public static boolean isDeferred(Method method) {
        return isReactive(method.getReturnType()) || (COROUTINES && KotlinDetector.isSuspendingFunction(method));
    }

    public static CallerTransactions transactionsOfThread() {
        return TRANSACTIONS ? ThreadTransactions.current() : CallerTransactions.NONE;
    }

    /**
     * Returns the caller's transactions as they apply to the called method. None of them is active if the method
     * suspends them.
     */
    public CallerTransactions within(MethodInvocation call, CallerTransactions transactions) {
        return !transactions.active().isEmpty() && DeclaredTransactions.suspendsCaller(call, beans)
                ? transactions.suspended()
                : transactions;
    }

    @Nullable
    public Object proceed(MethodInvocation call, Gate gate) throws Throwable {
        return isDeferred(call.getMethod())
                ? ReactiveCalls.proceed((ProxyMethodInvocation) call, gate, this)
                : proceedAtOnce(call, gate);
    }

    /**
     * Like {@link #proceed}, but always admits and invokes the method immediately. It does not hold the admission for
     * the subscription to a reactive result.
     */
    @Nullable
    public Object proceedAtOnce(MethodInvocation call, Gate gate) throws Throwable {
        Terms caller = RunContext.current().terms();
        Optional<Admission> admitted = await(gate.admit(caller, transactionsOfThread()));
        if (admitted.isEmpty()) {
            return null;
        }
        Admission admission = admitted.get();
        boolean goesOn = false;
        try {
            Object result = proceedAndKeep(call, gate, admission);
            goesOn = !caller.cleansUp()
                    && follow(result, admission, caller.runIn(admission.term()).isPresent());
            return result;
        } finally {
            if (!goesOn) {
                admission.leave().join();
            }
        }
    }

    /** Invokes the method, and only then attaches the admission to transactions, because the method may start one. */
    private @Nullable Object proceedAndKeep(MethodInvocation call, Gate gate, Admission admission) throws Throwable {
        try {
            return Invocations.proceedIn(RunContext.current(), admission.term(), gate, call);
        } finally {
            within(call, transactionsOfThread()).keep(admission);
        }
    }

    private static Optional<Admission> await(CompletableFuture<Optional<Admission>> admission) throws Throwable {
        try {
            return admission.isDone() && !admission.isCompletedExceptionally() ? admission.join() : admission.get();
        } catch (InterruptedException interrupted) {
            admission.thenAccept(late -> late.ifPresent(Admission::leave));
            Thread.currentThread().interrupt();
            throw new LockNotAcquiredException("the thread was interrupted while it waited for a lock", interrupted);
        } catch (ExecutionException refused) {
            throw Objects.requireNonNull(refused.getCause());
        }
    }

    /**
     * Holds the admission until a returned future completes, and cancels that future if the term ends, unless the work
     * lasts. Returns false if the result is not a pending future.
     */
    private static boolean follow(@Nullable Object result, Admission admission, boolean lasts) {
        CompletableFuture<?> completes;
        Future<?> work;
        if (result instanceof CompletionStage<?> stage) {
            completes = stage.toCompletableFuture();
            work = completes;
        } else if (result instanceof Future<?> plain && !plain.isDone()) {
            completes = CompletableFuture.runAsync(
                    () -> awaitQuietly(plain), new SimpleAsyncTaskExecutor("mandate-future-"));
            work = plain;
        } else {
            return false;
        }
        if (completes.isDone()) {
            return false;
        }
        Runnable takeBack = lasts ? () -> {} : TermEnds.whenOver(admission.term(), () -> work.cancel(true));
        completes.whenComplete((value, failure) -> {
            takeBack.run();
            admission.leave();
        });
        return true;
    }

    private static void awaitQuietly(Future<?> future) {
        try {
            future.get();
        } catch (ExecutionException | InterruptedException over) {
            // Ignore the failure, because the caller has the same future and gets the failure from it.
        }
    }
}
