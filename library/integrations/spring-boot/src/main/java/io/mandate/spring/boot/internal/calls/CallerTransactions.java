package io.mandate.spring.boot.internal.calls;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The Spring transactions that are open when a {@code LeaderOnly} or {@code WithLock} method is called. The active
 * transactions keep the call's lock or leadership until they complete, and later calls within them reuse it.
 *
 * @param open all uncompleted transactions, the outermost first. Suspended transactions are included: they cannot
 *     complete before the call returns, so the call would deadlock if it waited for a lock that one of them keeps
 * @param active the open transactions that the call works in
 */
public record CallerTransactions(List<TransactionAdmissions> open, List<TransactionAdmissions> active) {
    static final CallerTransactions NONE = new CallerTransactions(List.of(), List.of());

    CallerTransactions plus(CallerTransactions inner) {
        return new CallerTransactions(
                Stream.concat(open.stream(), inner.open.stream()).toList(),
                Stream.concat(active.stream(), inner.active.stream()).toList());
    }

    CallerTransactions suspended() {
        return new CallerTransactions(open, List.of());
    }

    /** Lets an admission last until the active transactions have completed. */
    void keep(Admission admission) {
        admission.shared().ifPresent(shared -> active.forEach(transaction -> transaction.keep(shared)));
    }

    /**
     * Returns a share of the lock or leadership that an open transaction keeps under this key, or empty if none keeps
     * it in a term that is still valid.
     */
    public Optional<Admission> again(Object key) {
        for (TransactionAdmissions transaction : open) {
            Optional<Admission> kept = transaction.again(key);
            if (kept.isPresent()) {
                return kept;
            }
        }
        return Optional.empty();
    }

    /**
     * Admits a call to a lock. Futures and reactive calls of one transaction can overlap, and must exclude each other
     * although they share the lock. So they wait in a queue.
     *
     * @param acquire gets the lock from the store, within the rest of the timeout
     */
    public CompletableFuture<Admission> lock(
            Object key, Duration timeout, Function<Duration, CompletableFuture<Admission>> acquire) {
        if (open.isEmpty()) {
            return acquire.apply(timeout);
        }
        long endNanos = System.nanoTime() + timeout.toNanos();
        CompletableFuture<Void> left = new CompletableFuture<>();
        CompletableFuture<Void> earlierCalls = open.getFirst().queue(key, left);
        Function<Void, CompletableFuture<Admission>> admit = done -> again(key)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> acquire.apply(Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()))));
        // Continue asynchronously: on the previous call's thread, a long queue would overflow the stack.
        CompletableFuture<Admission> admitted = earlierCalls.isDone()
                ? earlierCalls.thenCompose(admit)
                : earlierCalls
                        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                        .thenComposeAsync(admit);
        return admitted.whenComplete((admission, failure) -> {
                    if (failure != null) {
                        left.complete(null);
                    }
                })
                .thenApply(admission -> admission.afterLeaving(() -> left.complete(null)));
    }
}
