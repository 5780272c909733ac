package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.ElectionMove;
import io.mandate.election.MoveFollower;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.spring.boot.Elections;
import io.mandate.spring.boot.MandateConfigurationException;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Moves the application's elections to another store or name at startup, as {@link MoveProperties} specifies. It runs
 * just before the candidates start, when the rest of the startup is done, so the elections are leaderless only briefly.
 * Message listeners and the web server start earlier and may take locks, so until the move is complete a
 * {@link MoveFollower} directs each lock to the right store. A name that is built in code moves when it is first used.
 * Thread-safe.
 */
final class MoveAtStart implements SmartLifecycle, AutoCloseable {
    private final MoveProperties properties;
    private final MovedNames names;
    private final Elections elections;
    private final boolean spread;
    private final Function<StoreProperties, LeaseStore> stores;

    /**
     * The declared names for which it was last checked whether a move must be followed; null before the first check.
     */
    private final AtomicReference<@Nullable Set<String>> examined = new AtomicReference<>();

    private final NamesInCode inCode;

    /** Held while a move runs. It is separate from the monitor, which the follower's callbacks take during the move. */
    private final ReentrantLock moving = new ReentrantLock();

    private @Nullable LeaseStore former;
    private @Nullable MoveFollower follower;
    private CompletableFuture<Void> followersClosed = CompletableFuture.allOf();
    private volatile boolean starting = true;
    private volatile boolean running;

    /** @param stores opens the former store */
    MoveAtStart(
            MoveProperties properties,
            MovedNames names,
            Elections elections,
            Supplier<LeaseStore> target,
            boolean spread,
            Function<StoreProperties, LeaseStore> stores) {
        if (properties.name() == null && (properties.from() != null || properties.formerElection() != null)) {
            throw new MandateConfigurationException(
                    "The move has no name.",
                    "Set mandate.move.name, for example to today's date, the same for all instances.");
        }
        this.properties = properties;
        this.names = names;
        this.elections = elections;
        this.spread = spread;
        this.stores = stores;
        this.inCode = new NamesInCode(properties, names, target, stores);
    }

    /**
     * Called before each lock or election is built. Adds a name that is first used in code to the move. During the
     * startup, it also begins to follow the move for the names that are declared so far.
     */
    void beforeUse(String name) {
        if (inCode.isNew(name) && !moving.isHeldByCurrentThread()) {
            exclusively(() -> takeAlong(name));
        }
        if (starting && properties.from() != null) {
            Set<String> declared = names.declared();
            if (!declared.isEmpty() && !declared.equals(examined.getAndSet(declared))) {
                ifDue(this::follow);
            }
        }
    }

    private void takeAlong(String name) {
        if (inCode.add(name)) {
            try {
                if (!starting) {
                    makeMove();
                }
            } catch (RuntimeException failed) {
                names.remove(name);
                throw failed;
            }
            inCode.settle(name);
        }
    }

    @Override
    public void start() {
        exclusively(() -> {
            starting = false;
            makeMove();
        });
        running = true;
    }

    private void exclusively(Runnable step) {
        moving.lock();
        try {
            step.run();
        } finally {
            moving.unlock();
        }
    }

    private void makeMove() {
        ifDue(move -> {
            follow(move);
            move.run();
        });
        closeWhenComplete();
    }

    private interface Action {
        void with(ElectionMove move) throws InterruptedException;
    }

    private void ifDue(Action action) {
        String name = properties.name();
        boolean onlyAnnounced =
                properties.to() != null && properties.from() == null && properties.formerElection() == null;
        try {
            NavigableSet<String> due = name == null || onlyAnnounced ? new TreeSet<>() : due(name);
            if (name != null && !due.isEmpty()) {
                action.with(describe(name, due));
            }
        } catch (IllegalArgumentException | StoreException failed) {
            throw new MandateConfigurationException(
                    failed,
                    "Check the properties mandate.move.*, and start again. If an earlier deployment"
                            + " has completed this move,"
                            + " remove them: they make each new lock or election move too.");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the move " + name + " was interrupted", interrupted);
        }
    }

    /**
     * Returns the names to move, or none if the move is complete. A stored move that was made without the integrations'
     * locks counts as complete, because its former store may be gone.
     */
    private NavigableSet<String> due(String name) throws InterruptedException {
        NavigableSet<String> all = names.declared();
        if (!all.isEmpty() && describe(name, all).wasMade() && !inCode.hasCarriedLocks(name)) {
            return new TreeSet<>();
        }
        all.addAll(names.ofIntegrations());
        return all.isEmpty() || describe(name, all).wasMade() ? new TreeSet<>() : all;
    }

    private ElectionMove describe(String name, NavigableSet<String> all) {
        String first = all.contains(names.defaultElection()) ? names.defaultElection() : all.first();
        ElectionMove move = elections
                .named(first)
                .move(name)
                .also(all.toArray(String[]::new))
                .spread(spread)
                .aboveToken(properties.aboveToken())
                .timeout(properties.timeout());
        String formerName = properties.formerElection();
        return formerName != null && first.equals(names.defaultElection()) ? move.formerName(formerName) : move;
    }

    /**
     * Starts a {@link MoveFollower} for the move, if it is from another store. The former store is opened only when it
     * is needed here, because it may be gone while the properties are still set.
     */
    private synchronized void follow(ElectionMove move) {
        StoreProperties from = properties.from();
        if (from != null) {
            if (former == null) {
                former = stores.apply(from);
            }
            replaceFollower(move.from(former).follow());
        }
    }

    private synchronized CompletableFuture<Void> replaceFollower(@Nullable MoveFollower next) {
        if (follower != null) {
            followersClosed = CompletableFuture.allOf(followersClosed, follower.closeAsync());
        }
        follower = next;
        return followersClosed;
    }

    private synchronized void closeWhenComplete() {
        MoveFollower last = follower;
        if (last != null) {
            last.onChange(() -> {
                if (last.isComplete()) {
                    stopFollowing(last);
                }
            });
        }
    }

    /**
     * Stops a completed follower, unless a name first used in code has replaced it with a new follower, which still
     * needs the former store.
     */
    private synchronized void stopFollowing(MoveFollower complete) {
        if (follower == complete) {
            replaceFollower(null).thenRun(this::closeUnlessFollowed);
        }
    }

    private synchronized void closeUnlessFollowed() {
        if (follower == null) {
            close();
        }
    }

    /** Closes the former store. */
    @Override
    public synchronized void close() {
        if (former != null) {
            former.close();
            former = null;
        }
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 1;
    }
}
