package io.mandate.election.spi.retry;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows one future to many callers. Each gets a view of its own, which it may cancel or give a timeout without effect
 * on the others. Unlike {@link CompletableFuture#copy}, a view for which nobody waits is not retained, so a loop may
 * ask for one in each turn. This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class SharedFuture<T extends @Nullable Object> {
    private static final int SWEEP_AT_MIN = 256;

    /** How many views stay although they seem unused, because their callers may be about to combine them. */
    private static final int UNTOUCHED_MAX = 1_024;

    /** How many of the first views always stay, because work tends to keep those that it gets when it begins. */
    private static final int PINNED = 64;

    private final Supplier<CompletableFuture<T>> origin;
    private final Futility futility;
    private final CompletableFuture<Void> delivered = new CompletableFuture<>();
    private int pinned;
    private volatile @Nullable CompletableFuture<T> source;

    /** The views on which stages or threads may depend, the oldest first. */
    private List<View> held = new ArrayList<>();

    /** The other views, in batches. A view refers to its batch, which thus lives while a caller has one of them. */
    private final List<WeakReference<List<View>>> batches = new ArrayList<>();

    private int sweepAt = SWEEP_AT_MIN;

    /** @param origin returns the future; it is called once, when the first view is asked for */
    public SharedFuture(Supplier<CompletableFuture<T>> origin) {
        this(origin, Optional::empty);
    }

    /** Shows a future that may turn out never to complete. */
    public SharedFuture(Supplier<CompletableFuture<T>> origin, Futility futility) {
        this.origin = origin;
        this.futility = futility;
    }

    /** Tells the callers of a future that it will never complete. */
    public interface Futility {
        /** Returns the failure for a view that is polled; empty while the future may complete. */
        Optional<Throwable> failure();

        /** Called when a view gets a stage or a waiting thread, which only {@link #failViews} can reach. */
        default void isAwaited() {}

        /** Whether it is too late for stages to run, so that a view with a stage fails for no caller. */
        default boolean sparesStages() {
            return false;
        }
    }

    /** Returns a stage that completes when the future has, and the stages of its views have returned. */
    public CompletionStage<Void> delivered() {
        var unused = view().isDone();
        return delivered;
    }

    /**
     * Fails the views on which threads wait, and if asked those with stages too. An idle view stays as it is, because
     * its caller may yet combine it with another future.
     */
    public void failViews(Throwable failure, boolean withStages) {
        List<View> awaited;
        synchronized (this) {
            awaited = allViews().stream()
                    .filter(view -> view.waiters.get() > 0 || (withStages && view.getNumberOfDependents() > 0))
                    .toList();
        }
        awaited.forEach(view -> view.giveUp(failure));
    }

    /** Returns a new future that completes as the shared one does. */
    public CompletableFuture<T> view() {
        View view = new View();
        boolean isFirst;
        CompletableFuture<T> shared;
        synchronized (this) {
            isFirst = source == null;
            shared = source == null ? origin.get() : source;
            source = shared;
            if (!shared.isDone()) {
                view.isPinned = pinned < PINNED;
                pinned = Math.min(pinned + 1, PINNED);
                hold(view);
            }
        }
        if (isFirst) {
            var unused = shared.whenComplete((value, failure) -> completeViews());
        }
        view.catchUp();
        return view;
    }

    private void hold(View view) {
        held.add(view);
        view.isHeld = true;
        if (held.size() >= sweepAt) {
            sweep();
        }
    }

    private void sweep() {
        List<View> kept = new ArrayList<>();
        List<View> batch = new ArrayList<>();
        int untouched = 0;
        for (int index = held.size() - 1; index >= 0; index--) {
            View view = held.get(index);
            if (view.isSettled()) {
                continue;
            }
            if (view.isAwaited() || (!view.isPolled && untouched++ < UNTOUCHED_MAX)) {
                kept.add(view);
            } else {
                view.isHeld = false;
                view.batch = batch;
                batch.add(view);
            }
        }
        Collections.reverse(kept);
        held = kept;
        sweepAt = Math.max(SWEEP_AT_MIN, 2 * kept.size());
        batches.removeIf(old -> old.refersTo(null));
        batches.add(new WeakReference<>(batch));
    }

    private List<View> allViews() {
        List<View> all = new ArrayList<>(held);
        batches.forEach(batch -> all.addAll(Objects.requireNonNullElse(batch.get(), List.of())));
        return all;
    }

    private void completeViews() {
        List<View> all;
        synchronized (this) {
            all = allViews();
            held = new ArrayList<>();
            batches.clear();
        }
        // Stages come last and the newest first, as on one future, because a stage may block.
        all.stream().filter(view -> view.lastStage == null).forEach(View::catchUp);
        Collections.reverse(all);
        all.forEach(View::catchUp);
        delivered.complete(null);
    }

    private final class View extends CompletableFuture<T> {
        /** Keeps the batch that has this view alive. */
        @SuppressWarnings("UnusedVariable")
        @Nullable
        List<View> batch;

        boolean isHeld;
        volatile boolean isPolled;
        boolean isPinned;

        final AtomicInteger waiters = new AtomicInteger();

        /**
         * Whether the view was passed on as a stage since its last poll. Kotlin's {@code await} does that, and polls
         * once.
         */
        volatile boolean isPassedOn;

        /** Counts as a dependent before it is linked to this view. */
        volatile @Nullable CompletableFuture<?> lastStage;

        boolean isSettled() {
            return super.isDone();
        }

        /** {@code anyOf} and {@code allOf} call no method of the view, so only the count shows them. */
        boolean isAwaited() {
            CompletableFuture<?> stage = lastStage;
            return isPinned || (stage != null && !stage.isDone()) || getNumberOfDependents() > 0;
        }

        /** Takes the shared result, which a blocking stage of another view may have kept from arriving. */
        void catchUp() {
            CompletableFuture<T> shared = source;
            if (shared != null && shared.isDone() && !isSettled()) {
                var unused = shared.whenComplete((value, failure) -> {
                    if (failure == null) {
                        complete(value);
                    } else {
                        fail(failure);
                    }
                });
            }
        }

        /**
         * Wraps the failure as a copy of a future does, so that even a cancellation does not look like the caller's
         * own.
         */
        void fail(Throwable failure) {
            completeExceptionally(failure instanceof CompletionException ? failure : new CompletionException(failure));
        }

        void giveUp(Throwable failure) {
            if (lastStage == null || !futility.sparesStages()) {
                fail(failure);
            }
        }

        private void poll() {
            isPolled = true;
            catchUp();
            if (!isPassedOn && !isSettled()) {
                futility.failure().ifPresent(this::giveUp);
            }
            isPassedOn = false;
        }

        private void beginWait() {
            waiters.incrementAndGet();
            isPassedOn = false;
            poll();
            futility.isAwaited();
        }

        private void addsStage() {
            isPolled = false;
            synchronized (SharedFuture.this) {
                if (!isHeld && !Objects.requireNonNull(source).isDone()) {
                    hold(this);
                }
            }
            catchUp();
            futility.isAwaited();
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            CompletableFuture<U> stage = super.newIncompleteFuture();
            lastStage = stage;
            addsStage();
            return stage;
        }

        @Override
        public CompletableFuture<T> toCompletableFuture() {
            isPassedOn = true;
            addsStage();
            return this;
        }

        @Override
        public boolean isDone() {
            poll();
            return super.isDone();
        }

        @Override
        public boolean isCompletedExceptionally() {
            poll();
            return super.isCompletedExceptionally();
        }

        @Override
        public T getNow(T absent) {
            poll();
            return super.getNow(absent);
        }

        @Override
        public T join() {
            beginWait();
            try {
                return super.join();
            } finally {
                waiters.decrementAndGet();
            }
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            beginWait();
            try {
                return super.get();
            } catch (ExecutionException failure) {
                throw unlessInterrupted(failure);
            } finally {
                waiters.decrementAndGet();
            }
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            beginWait();
            try {
                return super.get(timeout, unit);
            } catch (ExecutionException failure) {
                throw unlessInterrupted(failure);
            } finally {
                waiters.decrementAndGet();
            }
        }

        /** Work whose term is lost expects the interruption, also if it was paused until the future had failed too. */
        private ExecutionException unlessInterrupted(ExecutionException failure) throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException(failure.getMessage());
            }
            return failure;
        }
    }
}
