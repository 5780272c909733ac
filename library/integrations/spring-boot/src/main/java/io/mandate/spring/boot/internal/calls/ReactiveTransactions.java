package io.mandate.spring.boot.internal.calls;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionContextManager;
import org.springframework.transaction.reactive.TransactionSynchronization;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Finds the reactive Spring transactions in a Reactor context, so that the lock or leadership of a call stays held
 * until they complete. It is the reactive counterpart of {@link ThreadTransactions}, and a separate class because
 * spring-tx is an optional dependency.
 */
final class ReactiveTransactions {
    private static final Duration POLL = Duration.ofMillis(10);

    private ReactiveTransactions() {}

    /**
     * The open transactions of a context in which annotated methods were called. This list is stored as a transaction
     * resource, so that it survives the suspension of a transaction.
     */
    private record Met(List<TransactionAdmissions> open) {}

    private record Open(TransactionAdmissions admissions, Met met) implements TransactionSynchronization {
        @Override
        public Mono<Void> beforeCommit(boolean readOnly) {
            return readOnly ? Mono.empty() : Mono.fromRunnable(admissions::requireHeld);
        }

        @Override
        public Mono<Void> afterCompletion(int status) {
            return Mono.defer(() -> {
                met.open().remove(admissions);
                return Mono.fromFuture(admissions.complete(), true);
            });
        }
    }

    static CallerTransactions of(ContextView context) {
        if (!context.hasKey(TransactionContext.class)) {
            return CallerTransactions.NONE;
        }
        TransactionContext transactions = context.get(TransactionContext.class);
        // Synchronize, because the calls of one transaction can be subscribed to on several threads.
        synchronized (transactions) {
            Met met = (Met) transactions
                    .getResources()
                    .computeIfAbsent(Met.class, key -> new Met(new CopyOnWriteArrayList<>()));
            Set<TransactionSynchronization> synchronizations = transactions.getSynchronizations();
            List<TransactionAdmissions> active = synchronizations != null && transactions.isActualTransactionActive()
                    ? List.of(admissionsAmong(synchronizations, met))
                    : List.of();
            return new CallerTransactions(List.copyOf(met.open()), active);
        }
    }

    private static TransactionAdmissions admissionsAmong(Set<TransactionSynchronization> synchronizations, Met met) {
        for (TransactionSynchronization each : synchronizations) {
            if (each instanceof Open present) {
                return present.admissions();
            }
        }
        TransactionAdmissions first = new TransactionAdmissions();
        synchronizations.add(new Open(first, met));
        met.open().add(first);
        return first;
    }

    /**
     * Holds an admission until the work's transaction has ended, even if the subscriber cancels, because a commit in
     * progress then continues. Nothing signals the end of that commit, and it is too late to register a
     * synchronization. So this method creates the transaction context, as Spring would in its next step, and polls the
     * context.
     */
    static Flux<Object> outlastingCancellation(Flux<Object> work, Admission admission) {
        return Flux.deferContextual(outer -> {
            Context context = TransactionContextManager.getOrCreateContextHolder()
                    .andThen(TransactionContextManager.getOrCreateContext())
                    .apply(Context.of(outer));
            TransactionContext transactions = context.get(TransactionContext.class);
            return work.contextWrite(context)
                    .doOnCancel(() -> admission
                            .shared()
                            .flatMap(SharedAdmission::enter)
                            .ifPresent(share -> {
                                CompletableFuture<?> over = Flux.interval(Duration.ZERO, POLL)
                                        .any(tick -> !transactions.isActualTransactionActive()
                                                || share.term().remaining().isZero())
                                        .toFuture();
                                over.whenComplete((ended, failure) -> share.leave());
                            }));
        });
    }
}
