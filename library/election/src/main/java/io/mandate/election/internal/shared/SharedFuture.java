package io.mandate.election.internal.shared;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Shows one future to many callers. Each gets a view of its own, which it may cancel or give a timeout without effect
 * on the others. Unlike {@link CompletableFuture#copy}, a view for which nobody waits is not retained, so a loop may
 * ask for one in each turn. This class is thread-safe.
 */
public final class SharedFuture<T extends @Nullable Object> {
    private static final int SWEEP_AT_MIN = 256;

    /** How many views stay although they seem unused, because their callers may be about to combine them. */
    private static final int UNTOUCHED_MAX = 1_024;

    /** How many of the first views always stay, because work tends to keep those that it gets when it begins. */
    private static final int PINNED = 64;

    private final CompletableFuture<T> source;
    private final CompletableFuture<Void> delivered = new CompletableFuture<>();
    private final AtomicBoolean hasProgressed = new AtomicBoolean();
    private int pinned;

    /** The views on which stages or threads may depend, the oldest first. */
    private List<View> held = new ArrayList<>();

    /** The other views, in batches. A view refers to its batch, which thus lives while a caller has one of them. */
    private final List<WeakReference<List<View>>> batches = new ArrayList<>();

    private int sweepAt = SWEEP_AT_MIN;

    /** Shows the given future. */
    public SharedFuture(CompletableFuture<T> source) {
        this.source = source;
        var _ = source.whenComplete((value, failure) -> completeViews());
    }

    /** Returns a new future that completes as the shared one does. */
    public CompletableFuture<T> view() {
        View view = new View();
        synchronized (this) {
            if (!source.isDone()) {
                view.isPinned = pinned < PINNED;
                pinned = Math.min(pinned + 1, PINNED);
                hold(view);
            }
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

    /**
     * Gives the result to all views, and runs their stages. If a stage blocks, a call on another thread runs the
     * remaining ones. The shared future must be done.
     */
    public void completeViews() {
        List<View> all;
        synchronized (this) {
            all = allViews();
        }
        // Stages come last and the newest first, as on one future, because a stage may block.
        all.stream().filter(view -> view.lastStage == null).forEach(this::complete);
        all.reversed().forEach(this::complete);
        synchronized (this) {
            held = new ArrayList<>();
            batches.clear();
        }
        delivered.complete(null);
    }

    private void complete(View view) {
        hasProgressed.set(true);
        view.takeResult();
    }

    /** Whether {@link #completeViews} has reached no further view since the last call of this method. */
    public boolean hasStalled() {
        return !hasProgressed.getAndSet(false);
    }

    /** Returns a future that completes when all views have the result, and all their stages have begun. */
    public CompletableFuture<Void> delivered() {
        return delivered;
    }

    private final class View extends OrderedFuture<T> {
        /** Keeps the batch that has this view alive. */
        @SuppressWarnings("UnusedVariable")
        @Nullable
        List<View> batch;

        boolean isHeld;
        volatile boolean isPolled;
        boolean isPinned;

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
            if (source.isDone() && !isSettled()) {
                takeResult();
            }
        }

        /** Completing a future that is done runs those of its stages that have not begun. */
        void takeResult() {
            var _ = source.whenComplete((value, failure) -> {
                if (failure == null) {
                    complete(value);
                } else {
                    fail(failure);
                }
            });
        }

        /**
         * Wraps the failure as a copy of a future does, so that even a cancellation does not look like the caller's
         * own.
         */
        void fail(Throwable failure) {
            completeExceptionally(failure instanceof CompletionException ? failure : new CompletionException(failure));
        }

        private void poll() {
            isPolled = true;
            catchUp();
        }

        private void addsStage() {
            isPolled = false;
            synchronized (SharedFuture.this) {
                if (!isHeld && !source.isDone()) {
                    hold(this);
                }
            }
            catchUp();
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
            poll();
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            poll();
            try {
                return super.get();
            } catch (ExecutionException failure) {
                throw unlessInterrupted(failure);
            }
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            poll();
            try {
                return super.get(timeout, unit);
            } catch (ExecutionException failure) {
                throw unlessInterrupted(failure);
            }
        }

        /**
         * Work whose term is lost expects the interruption, also if the future has failed before its thread woke up.
         */
        private ExecutionException unlessInterrupted(ExecutionException failure) throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException(failure.getMessage());
            }
            return failure;
        }
    }
}
