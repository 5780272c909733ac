package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Election;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a guarded call wait while no leader is known, after the start or the loss of a term. The only instance would
 * otherwise skip calls, such as those of its runners and tests. Thread-safe.
 */
public final class NextLeader {
    private static final long WAIT_SECONDS_MAX = 10;
    private static final long POLL_MILLIS = 20;

    /** Null unless the application campaigns. */
    private @Nullable Election election;

    /** Completes when the next term begins here, or another leader is found. */
    private CompletableFuture<Boolean> known = new CompletableFuture<>();

    /** Notes that the application has joined the election, or has left it if that is null. */
    public synchronized void campaignsIn(@Nullable Election joined) {
        election = joined;
        isKnown();
    }

    public synchronized boolean campaigns() {
        return election != null;
    }

    /** Ends the present waits, because this instance leads. */
    public synchronized void isKnown() {
        known.complete(true);
        known = new CompletableFuture<>();
    }

    /** Waits if this instance campaigns and has no term, unless an earlier wait since its last term has ended. */
    public void await(BooleanSupplier hasTerm) {
        Election joined;
        CompletableFuture<Boolean> awaited;
        synchronized (this) {
            joined = election;
            awaited = known;
        }
        if (joined != null && !awaited.isDone() && !hasTerm.getAsBoolean()) {
            lookForOther(joined, awaited);
            awaited.completeOnTimeout(false, WAIT_SECONDS_MAX, TimeUnit.SECONDS).join();
        }
    }

    private static void lookForOther(Election joined, CompletableFuture<Boolean> awaited) {
        var unused = joined.leader()
                .whenCompleteAsync(
                        (leader, failure) -> {
                            if (failure == null
                                    && leader.filter(other -> !other.candidate().equals(joined.candidate()))
                                            .isPresent()) {
                                awaited.complete(true);
                            } else if (!awaited.isDone()) {
                                lookForOther(joined, awaited);
                            }
                        },
                        CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS));
    }
}
