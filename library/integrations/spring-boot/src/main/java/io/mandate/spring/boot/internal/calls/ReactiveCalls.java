package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.run.Terms;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * Runs {@code LeaderOnly} and {@code WithLock} methods that return a reactive type. Each subscription checks the
 * leadership or takes the lock, holds it until the stream ends, and is cancelled if the term ends first. It is a
 * separate class because Reactor is an optional dependency.
 */
public final class ReactiveCalls {
    private static final ReactiveAdapterRegistry ADAPTERS = ReactiveAdapterRegistry.getSharedInstance();

    private ReactiveCalls() {}

    static boolean knows(Class<?> type) {
        return ADAPTERS.getAdapter(type) != null;
    }

    /**
     * Returns a publisher that obtains an admission and invokes the method for each subscription. Doing so once would
     * not be enough, because {@code @Scheduled} calls the method only once and then subscribes repeatedly. For a
     * suspending function the result is what Spring's proxies expect: a {@code Mono}, or a {@code Flux} for a flow.
     */
    static Object proceed(ProxyMethodInvocation call, Gate gate, Calls calls) {
        boolean suspends = KotlinDetector.isSuspendingFunction(call.getMethod());
        RunContext ofCall = RunContext.current();
        Flux<Object> admitted = Flux.deferContextual(context -> {
            // Spring calls a scheduled method once, and subscribes for each run.
            Terms ofSubscriber = RunContext.current().terms();
            Optional<CompletableFuture<Void>> ofRun = RunStream.take();
            Terms caller = ofRun.isPresent()
                    ? ofSubscriber
                    : context.<Terms>getOrEmpty(Terms.class)
                            .orElse(ofCall.terms())
                            .over(ofSubscriber);
            CallerTransactions ofContext =
                    Calls.TRANSACTIONS ? ReactiveTransactions.of(context) : CallerTransactions.NONE;
            CallerTransactions transactions = Calls.transactionsOfThread().plus(ofContext);
            Thread subscriber = Thread.currentThread();
            Flux<Object> stream = Flux.using(
                    () -> gate.admit(caller, transactions),
                    admission -> Mono.fromFuture(admission, true)
                            .flatMap(Mono::justOrEmpty)
                            .flatMapMany(granted -> {
                                // The thread's transactions apply only if the work runs on the subscriber's thread.
                                // Assume that for a coroutine, because its dispatcher may return it to that thread.
                                boolean worksOnThread = suspends || Thread.currentThread() == subscriber;
                                calls.within(call, worksOnThread ? transactions : ofContext)
                                        .keep(granted);
                                RunContext here =
                                        suspends ? RunContext.current().resuming(ofCall) : RunContext.current();
                                return call(call, gate, granted, here.with(caller));
                            }),
                    admission -> admission.thenAccept(granted -> granted.ifPresent(Admission::leave)));
            return ofRun.map(end -> endingWith(stream, end)).orElse(stream);
        });
        ReactiveAdapter adapter = ADAPTERS.getAdapter(new MethodParameter(call.getMethod(), -1).getParameterType());
        boolean many = adapter != null && adapter.isMultiValue();
        Publisher<Object> result = many ? admitted : admitted.singleOrEmpty();
        return adapter == null || suspends ? result : adapter.fromPublisher(result);
    }

    /** Completes the future when the stream ends, and cancels the stream if the future is cancelled. */
    private static Flux<Object> endingWith(Flux<Object> stream, CompletableFuture<Void> end) {
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        var _ = end.whenComplete((none, failure) -> {
            if (end.isCancelled()) {
                cancelled.complete(true);
            }
        });
        return stream.takeUntilOther(Mono.fromFuture(cancelled, true))
                .doOnError(end::completeExceptionally)
                .doOnComplete(() -> end.complete(null))
                .doOnCancel(() -> end.cancel(true));
    }

    private static Flux<Object> call(ProxyMethodInvocation call, Gate gate, Admission admission, RunContext caller) {
        Term term = admission.term();
        Flux<Object> work;
        try {
            MethodInvocation again = call.invocableClone(call.getArguments().clone());
            work = within(caller.terms(), term, Invocations.proceedIn(caller, term, gate, again));
        } catch (Throwable failed) {
            work = Flux.error(failed);
        }
        if (Calls.TRANSACTIONS && DeclaredTransactions.isTransactional(call)) {
            work = ReactiveTransactions.outlastingCancellation(work, admission);
        }
        Mono<Object> left = Mono.fromFuture(admission::leave, true).then(Mono.empty());
        return work.onErrorResume(failure -> left.then(Mono.error(failure))).concatWith(left);
    }

    /** Subscribes to the result of a job. Cancelling the future cancels the subscription. */
    public static CompletableFuture<Void> subscribe(Term term, Object result) {
        return within(RunContext.current().terms(), term, result).then().toFuture();
    }

    /** Adds the term to a result's context, and fails it with {@link TermEndedException} when the term ends. */
    private static Flux<Object> within(Terms caller, Term term, @Nullable Object result) {
        if (result == null) {
            return Flux.empty();
        }

        AtomicBoolean cut = new AtomicBoolean();
        // Never cancel clean-up work, because a listener for the term's end runs when the term is already over.
        Mono<Boolean> over = caller.cleansUp() || caller.runIn(term).isPresent()
                ? Mono.never()
                : Mono.create(sink -> sink.onDispose(TermEnds.whenOver(term, () -> sink.success(true))::run));
        // Signal the term's end by a value, because takeUntilOther would not cancel the work on an error.
        return Flux.from(Objects.requireNonNull(ADAPTERS.getAdapter(result.getClass()))
                        .toPublisher(result))
                .takeUntilOther(over.doOnNext(cut::set))
                .concatWith(Mono.fromRunnable(() -> {
                    if (cut.get()) {
                        term.requireValid(Duration.ZERO);
                    }
                }))
                .contextWrite(Context.of(Term.class, term, Terms.class, caller.with(term)));
    }
}
