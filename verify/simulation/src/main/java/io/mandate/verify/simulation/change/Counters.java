package io.mandate.verify.simulation.change;

import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionMove;
import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.origin.StorePair;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** All that the simulation uses of counters and moves. */
final class Counters {
    private Counters() {}

    /** Makes the move of a deployment, whose store the builder has. */
    static CompletableFuture<Boolean> move(
            ElectionBuilder target, Deployment to, Function<RestorableStore, LeaseStore> connect, Duration timeout) {
        return describe(target, to, connect).timeout(timeout).runAsync();
    }

    /** Follows the move of a deployment, and returns what ends that when the process is killed. */
    static Runnable follow(ElectionBuilder target, Deployment to, Function<RestorableStore, LeaseStore> connect) {
        describe(target, to, connect).follow();
        return StorePair.of(connect.apply(to.store()), to.election()).orElseThrow()::closeNow;
    }

    private static ElectionMove describe(
            ElectionBuilder target, Deployment to, Function<RestorableStore, LeaseStore> connect) {
        Deployment.Move step = to.move().orElseThrow();
        ElectionMove move = target.name(to.election())
                .move(step.name())
                .also(step.also().toArray(String[]::new))
                .spread(to.spread())
                .aboveToken(step.aboveToken());
        step.from().ifPresent(from -> move.from(connect.apply(from.store())).formerName(from.election()));
        return move;
    }

    /** Whether the move of a deployment has changed nothing, or else has brought all its names to the target. */
    static boolean isWholeOrNothing(Deployment to, Function<RestorableStore, List<String>> origins) {
        Deployment.Move step = to.move().orElseThrow();
        Origins source = Origins.ofMoves(origins.apply(step.from().orElseThrow().store()));
        Origins target = Origins.ofMoves(origins.apply(to.store()));
        return source.moves().stream().noneMatch(move -> move.name().equals(step.name()))
                || Stream.concat(Stream.of(to.election()), step.also().stream())
                        .allMatch(name -> target.wasMade(name, step.name()));
    }

    /**
     * Scans only the directories that the application has, because reading all records would take most of a seed's
     * time.
     */
    static LeaseStore withShortScans(LeaseStore store) {
        return new ForwardingStore(store) {
            @Override
            public CompletionStage<List<Entry>> scan(List<String> prefixes) {
                List<String> directories = Stream.concat(
                                prefixes.stream(), LockedCalls.LOCKS.stream().map(lock -> lock + "/"))
                        .distinct()
                        .toList();
                return inner.listAll(directories, LIST_MAX)
                        .thenApply(lists -> lists.stream().flatMap(List::stream).toList());
            }
        };
    }

    /** Whether a move has begun the counter of a term. */
    static boolean isAfterMove(Term term) {
        return term.token() != TermAccess.stateOf(term).origin().creation();
    }

    /** Whether the counters of two terms have the same id. Two stores draw the same one once in 16,000 times. */
    static boolean haveOneId(Term one, Term other) {
        int id = TermOrigin.counterOf(Fence.of(one).writer());
        return id != 0 && id == TermOrigin.counterOf(Fence.of(other).writer());
    }

    /** Decides by the token alone, and returns a fence without a writer. */
    static Fence admitByToken(Fence fence, String resource, Term term) {
        Fence admitted = new Fence(fence.election(), fence.token()).admit(resource, term);
        return new Fence(admitted.election(), admitted.token(), Fence.WRITER_UNKNOWN);
    }

    /** Hides the counters and moves of a store, so that its candidates take the versions of their keys as tokens. */
    static LeaseStore hiddenIn(LeaseStore store) {
        return new ForwardingStore(store) {
            @Override
            public CompletionStage<List<Entry>> list(String prefix, int limit) {
                return prefix.equals(Origins.PREFIX)
                        ? CompletableFuture.completedFuture(List.of())
                        : inner.list(prefix, limit);
            }

            @Override
            public CompletionStage<CasResult> compareAndSet(String key, long version, String value, long leaseId) {
                return key.startsWith(Origins.PREFIX)
                        ? CompletableFuture.completedFuture(new CasResult.Refused(null))
                        : inner.compareAndSet(key, version, value, leaseId);
            }
        };
    }
}
