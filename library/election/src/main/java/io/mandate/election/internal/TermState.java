package io.mandate.election.internal;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.spi.jdbc.TaskSubmission;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The state behind a {@link Term}, whose methods of the same names delegate to it. Thread-safe. */
public interface TermState {
    String election();

    String candidate();

    long token();

    Duration remaining();

    Instant deadline();

    void requireValid(Duration margin);

    CompletableFuture<TermEnd> ended();

    CompletableFuture<Void> resignRequested();

    default TermOrigin origin() {
        return TermOrigin.none(token());
    }

    /** Returns the terms of this term's candidate. A term that no candidate holds has no heirs. */
    default TermLineage lineage() {
        return new TermLineage();
    }

    /** Whether a task that was {@linkplain #awaited handed over} is unfinished, even if it is not due yet. */
    default boolean hasTasks() {
        return false;
    }

    /** Whether this is the term of a lock. Such terms are usually short. */
    default boolean isOfLock() {
        return false;
    }

    /** Called when a guard has accepted a write of this term. */
    default void admitted(String resource) {}

    /**
     * Called when a resource has accepted this term, although its last writer came from another store and the election
     * was not moved from there.
     */
    default void tookFromOtherStore(String resource) {}

    /**
     * Whether a refusal of this term would more likely be caused by a replaced or restored store than by an ordinary
     * successor.
     */
    default boolean isRefusalSuspect() {
        return false;
    }

    /** Called when a guard has refused a write of this term. This call does not end the term. */
    default void refused(Refusal refusal) {}

    /** Returns a task that does the same as the given one, and for which a hand-over of this term waits. */
    default <T extends @Nullable Object> Callable<T> awaited(Callable<T> task, TaskSubmission submission) {
        return task;
    }

    /**
     * Lets a term that expires at a fixed time outlast that time, if its predecessor has not finished in time either.
     * Returns the action that ends the overtime.
     */
    default Runnable allowOvertime() {
        return () -> {};
    }

    /** Ends the term, because a resource has accepted a larger token. */
    void superseded();
}
