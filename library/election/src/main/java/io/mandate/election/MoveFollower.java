package io.mandate.election;

import io.mandate.election.internal.moves.FollowerDriver;
import io.mandate.election.store.LeaseStore;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Lets this process use both stores of a move; {@link ElectionMove#follow} returns one. While the follower is open:
 *
 * <ul>
 *   <li>A lock that was built on either store object is acquired in the store where the lock lives at that moment, so
 *       no acquisition fails or waits because of the move. This includes the locks of ShedLock and Spring Integration.
 *   <li>The process completes the move if the mover dies after it has closed the former store.
 *   <li>Both also hold for a move back.
 * </ul>
 *
 * <p>A candidate of an election stays in its store, and does not lead there after the move. To lead without a restart,
 * join again when {@link #storeOf} changes. A lock does not follow a change of its name.
 *
 * <p>The follower reads each store once a second, and ends with its runtime or with either store. This class is
 * thread-safe.
 *
 * @apiNote For applications.
 */
public final class MoveFollower implements AutoCloseable {
    private final FollowerDriver driver;

    MoveFollower(FollowerDriver driver) {
        this.driver = driver;
    }

    /** Returns the target store if the name was seen to have moved there, and otherwise the former store. */
    public LeaseStore storeOf(String name) {
        return driver.storeOf(name);
    }

    /** Returns whether the move was seen to be complete, as {@link ElectionMove#wasMade} defines it. Does not block. */
    public boolean isComplete() {
        return driver.isComplete();
    }

    /**
     * Adds a listener that runs once now, and again whenever {@link #storeOf} or {@link #isComplete} may have changed.
     * Listeners run one at a time, on the builder's executor.
     */
    public void onChange(Runnable listener) {
        driver.onChange(Objects.requireNonNull(listener, "listener"));
    }

    /** Starts to {@linkplain #close close} the follower, and returns a future that completes when it is closed. */
    public CompletableFuture<Void> closeAsync() {
        return driver.closeAsync();
    }

    /**
     * Stops following. This method waits until this process has released every lock that it holds in a store other than
     * the store that the lock was built on. It closes neither store.
     */
    @Override
    public void close() {
        closeAsync().join();
    }
}
