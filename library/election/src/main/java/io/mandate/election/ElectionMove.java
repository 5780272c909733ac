package io.mandate.election;

import io.mandate.election.internal.candidate.ElectionSettings;
import io.mandate.election.internal.move.MoveSettings;
import io.mandate.election.internal.move.Mover;
import io.mandate.election.internal.origin.Origins;
import io.mandate.election.internal.store.CheckedStore;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Hands an election, with its jobs and the resources that its guards protect, to another store or name while the
 * application runs. The new deployment makes the move before it joins:
 *
 * <pre>{@code
 * Election.on(newStore).name("billing").move("2026-12-to-etcd").from(oldStore).run();
 * }</pre>
 *
 * <p>The old leader hands over as in an orderly stop, and no term begins at the old place afterwards. The jobs go on
 * where they were. The new tokens are larger than all earlier ones, so guards accept them, and keep their operations.
 * The move also covers the elections below the name: those of partitions, spread jobs and locks.
 *
 * <p>A move without {@link #from} is for a store that was restored or emptied, an old store that is lost, and a change
 * of the elections in which jobs run.
 *
 * <p>The target store remembers the name of a move, and makes it only once. So every instance may make it at every
 * start, and one of an earlier deployment cannot undo a later move. Not thread-safe.
 */
public final class ElectionMove {
    private static final Duration TIMEOUT_DEFAULT = Duration.ofMinutes(5);

    private final String name;
    private final ElectionSettings target;
    private @Nullable LeaseStore formerStore;
    private String formerName;
    private boolean spread;
    private long aboveToken;
    private Duration timeout = TIMEOUT_DEFAULT;

    ElectionMove(String name, ElectionSettings target) {
        this.name = Objects.requireNonNull(name, "name");
        this.target = target;
        this.formerName = target.options().name();
    }

    /** Names the store that has the election now. It may be the target store, if the election is renamed. */
    public ElectionMove from(LeaseStore store) {
        this.formerStore = Objects.requireNonNull(store, "store");
        return this;
    }

    /** Names the election as it is called now. Without {@link #from}, it is looked for in the target store. */
    public ElectionMove formerName(String election) {
        this.formerName = Objects.requireNonNull(election, "election");
        return this;
    }

    /**
     * Says whether the jobs are {@linkplain ScheduleBuilder#spread spread} after the move; by default they are not.
     * That matters only if instances of both kinds run side by side.
     */
    public ElectionMove spread(boolean afterwards) {
        this.spread = afterwards;
        return this;
    }

    /**
     * Makes all new tokens larger than this one. It is needed only if guards still refuse the leaders after a move
     * without {@link #from}, as when the lost store was Kubernetes: give the resource's token from the refusal.
     */
    public ElectionMove aboveToken(long token) {
        this.aboveToken = token;
        return this;
    }

    /** Sets how long the move waits for runs under way and for stores that fail: 1 s to a day, by default 5 min. */
    public ElectionMove timeout(Duration timeout) {
        this.timeout = Objects.requireNonNull(timeout, "timeout");
        return this;
    }

    /**
     * Reads whether the move was made before, so that the former store need not be opened.
     *
     * @return false also if the target store does not answer
     * @throws InterruptedException if the calling thread was interrupted
     */
    public boolean wasMade() throws InterruptedException {
        try {
            return Origins.read(CheckedStore.of(target.store()))
                    .toCompletableFuture()
                    .get()
                    .wasMade(target.options().name(), name);
        } catch (ExecutionException unanswered) {
            return false;
        }
    }

    /**
     * Makes the move, unless it was made before. After a failure, make it again: until then it may be that neither the
     * old place nor the new one has a leader that can write.
     *
     * @return false if a move of this name was made before
     * @throws StoreException if the timeout has passed; the message says what the move waited for
     * @throws IllegalArgumentException if a setting is out of its bounds
     * @throws InterruptedException if the calling thread was interrupted; the move is stopped
     */
    public boolean run() throws InterruptedException {
        CompletableFuture<Boolean> moved = runAsync();
        try {
            return moved.get();
        } catch (InterruptedException interrupted) {
            moved.cancel(false);
            throw interrupted;
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
        }
    }

    /** As {@link #run}, without waiting. Cancelling the future stops the move. */
    public CompletableFuture<Boolean> runAsync() {
        boolean renamed = !formerName.equals(target.options().name());
        Optional<ElectionSettings> source = Optional.ofNullable(formerStore)
                .or(() -> Optional.of(target.store()).filter(same -> renamed))
                .map(store -> target.ofMove(store, formerName));
        return Mover.start(new MoveSettings(name, target, source, formerName, spread, aboveToken, timeout));
    }
}
