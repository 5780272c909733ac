package io.mandate.election;

import io.mandate.election.internal.elections.candidate.ElectionSettings;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.moves.FollowerDriver;
import io.mandate.election.internal.moves.MoveSettings;
import io.mandate.election.internal.moves.Mover;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Moves an election to another store or name while the application runs, together with its jobs and the resources that
 * its guards protect. The new deployment runs the move before it joins the election:
 *
 * <pre>{@code
 * Election.on(newStore).name("billing").move("2026-12-to-etcd").from(oldStore).run();
 * }</pre>
 *
 * <p>The old leader hands over as in an orderly shutdown, and no further term begins in the old election. The jobs
 * continue where they stopped. The new fencing tokens are larger than all earlier tokens, so guards accept the new
 * leaders and still remember the completed operations. The move also covers the elections below the name, which belong
 * to partitions, spread jobs and locks. A lock that is held in the former store is not granted in the target until its
 * holder has finished.
 *
 * <p>After the move, a process that knows only the former store gets no locks. If the application has locks, first
 * deploy a version in which every process calls {@link #follow}.
 *
 * <p>Use a move without {@link #from} after a store was restored or emptied, when the old store is lost, or when you
 * change whether jobs are {@linkplain #spread spread}.
 *
 * <p>The target store remembers the name of each move, so a move takes effect only once. Every instance may therefore
 * run the move at every start, and an instance of an earlier deployment cannot undo a later move. This class is not
 * thread-safe.
 *
 * @apiNote For applications.
 */
public final class ElectionMove {
    private static final Duration TIMEOUT_DEFAULT = Duration.ofMinutes(5);

    private final String name;
    private final ElectionSettings target;
    private @Nullable LeaseStore formerStore;
    private String formerName;
    private final List<String> furtherNames = new ArrayList<>();
    private boolean spread;
    private long aboveToken;
    private Duration timeout = TIMEOUT_DEFAULT;

    ElectionMove(String name, ElectionSettings target) {
        this.name = Objects.requireNonNull(name, "name");
        this.target = target;
        this.formerName = target.options().name();
    }

    /**
     * Sets the store that holds the election before the move. If the election is only renamed, this may be the target
     * store.
     */
    public ElectionMove from(LeaseStore store) {
        this.formerStore = Objects.requireNonNull(store, "store");
        return this;
    }

    /**
     * Sets the name that the election has before the move; the default is the target name. Without {@link #from}, the
     * election of this name is looked up in the target store.
     */
    public ElectionMove formerName(String election) {
        this.formerName = Objects.requireNonNull(election, "election");
        return this;
    }

    /**
     * Adds elections, locks or workloads that move together with the builder's name, and keep their names. No name
     * moves until all are ready to move.
     */
    public ElectionMove also(String... names) {
        furtherNames.addAll(List.of(names));
        return this;
    }

    /**
     * Sets whether the jobs are {@linkplain ScheduleBuilder#spread spread} after the move; the default is false. The
     * setting matters only while some instances spread their jobs and other instances do not.
     */
    public ElectionMove spread(boolean afterwards) {
        this.spread = afterwards;
        return this;
    }

    /**
     * Sets a token that all fencing tokens after the move exceed. This is needed only if guards still refuse the
     * leaders after a move without {@link #from}, for example when the lost store was Kubernetes. Pass the token of the
     * resource, which the message of the refusal names.
     */
    public ElectionMove aboveToken(long token) {
        this.aboveToken = token;
        return this;
    }

    /**
     * Sets how long the move waits for runs in progress, for holders of locks and for failing stores, from 1 s to one
     * day. The default is 5 minutes.
     */
    public ElectionMove timeout(Duration timeout) {
        this.timeout = Objects.requireNonNull(timeout, "timeout");
        return this;
    }

    /**
     * Returns whether the target store has recorded this move as complete: all names have arrived, and none is still
     * held in the former store, which therefore need not be opened. This method blocks while it reads from the target
     * store.
     *
     * @return true if the move is complete; false if it is not, or if the target store does not answer
     * @throws InterruptedException if the calling thread was interrupted
     */
    public boolean wasMade() throws InterruptedException {
        try {
            return settings()
                    .isCompleteIn(Origins.read(CheckedStore.of(target.store()))
                            .toCompletableFuture()
                            .get());
        } catch (ExecutionException unanswered) {
            return false;
        }
    }

    /**
     * Runs the move and waits until it is complete, unless a move of this name was completed before.
     *
     * <p>A move that times out while it waits for a run or a lock has changed nothing. If a store fails or the process
     * dies in the second after that wait, the former store may be closed; a {@linkplain #follow follower} or the next
     * run then completes the move.
     *
     * <p>This method may return while single locks are still held in the former store: after a few seconds if the
     * process follows the move, and otherwise at the timeout. Keep that store open until {@link #wasMade} returns true.
     *
     * @return true if this call made the move, and false if a move of this name was completed before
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

    /**
     * Starts the move without blocking, and returns a future with the result of {@link #run}. Cancelling the future
     * stops the move.
     */
    public CompletableFuture<Boolean> runAsync() {
        return Mover.start(settings()).result();
    }

    /**
     * Lets the locks of this process follow the move, whichever process runs it. This method does not run the move, and
     * does not block. Call it before the process acquires its first lock.
     *
     * @throws IllegalArgumentException if no other store was given to {@link #from}, or a setting is out of its bounds
     */
    public MoveFollower follow() {
        return new MoveFollower(FollowerDriver.start(settings()));
    }

    private MoveSettings settings() {
        NavigableMap<String, String> formerNames = new TreeMap<>();
        furtherNames.forEach(further -> formerNames.put(further, further));
        formerNames.put(target.options().name(), formerName);
        return new MoveSettings(
                name, target, Optional.ofNullable(formerStore), formerNames, spread, aboveToken, timeout);
    }
}
