package io.mandate.spring.boot.internal.candidates;

import io.mandate.election.Election;
import io.mandate.election.Leader;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a leader-only call wait while no leader is known, after the start or the loss of a term. The only instance would
 * otherwise skip calls, such as those of its runners and tests. Thread-safe.
 */
final class NextLeader {
    private static final long WAIT_SECONDS_MAX = 10;
    private static final long POLL_MILLIS = 20;
    private static final long POLL_MILLIS_AFTER_WAIT = 1_000;

    /** How long a call relies on a leader that was found earlier. */
    private static final long KNOWN_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    /** The search for the leader that follows this instance's start, or its latest term. */
    private static final class Search {
        final AtomicBoolean hasBegun = new AtomicBoolean();
        final CompletableFuture<Boolean> wait = new CompletableFuture<>();
        volatile boolean hasFoundOther;
        volatile long foundNanos;

        /** The token of that term; 0 if there was none. */
        final long ownToken;

        Search(long ownToken) {
            this.ownToken = ownToken;
        }
    }

    /** Null unless the application campaigns. */
    private volatile @Nullable Election election;

    private volatile Search search = new Search(0);

    /** Notes that the application has joined the election, or has left it if that is null. */
    synchronized void campaignsIn(@Nullable Election joined) {
        election = joined;
        leadsHere(0);
    }

    boolean campaigns() {
        return election != null;
    }

    /** Ends the present waits. */
    synchronized void leadsHere(long token) {
        Search ended = search;
        search = new Search(token);
        ended.wait.complete(true);
    }

    /** Whether a wait has found that another instance leads, or has led since this one did. */
    boolean isOtherKnown() {
        return search.hasFoundOther;
    }

    /** Returns the present search, which is a new one if the last has found its leader too long ago. */
    private synchronized Search recentSearch() {
        if (search.wait.isDone() && search.hasFoundOther && System.nanoTime() - search.foundNanos > KNOWN_NANOS_MAX) {
            search = new Search(search.ownToken);
        }
        return search;
    }

    /**
     * Waits if this instance campaigns and has no term, unless it knows a leader, or an earlier wait has found none.
     */
    void await(BooleanSupplier hasTerm) {
        Search present = recentSearch();
        Election joined = election;
        if (joined != null && !hasTerm.getAsBoolean()) {
            if (present.hasBegun.compareAndSet(false, true)) {
                present.wait.completeOnTimeout(false, WAIT_SECONDS_MAX, TimeUnit.SECONDS);
                lookForOther(joined, present);
            }
            present.wait.join();
        }
    }

    private void lookForOther(Election joined, Search present) {
        var _ = joined.leader().whenComplete((leader, failure) -> {
            Optional<Leader> later =
                    failure == null ? leader.filter(any -> any.token() != present.ownToken) : Optional.empty();
            if (later.isPresent()) {
                present.foundNanos = System.nanoTime();
                present.hasFoundOther = true;
            }
            // A leader with this instance's name may be another instance, but also this one, or its dead predecessor.
            if (later.filter(any -> !any.candidate().equals(joined.candidate())).isPresent()) {
                present.wait.complete(true);
            } else if (present == search) {
                long pauseMillis = present.wait.isDone() ? POLL_MILLIS_AFTER_WAIT : POLL_MILLIS;
                CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS)
                        .execute(() -> lookForOther(joined, present));
            }
        });
    }
}
