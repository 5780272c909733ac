package io.mandate.election.internal;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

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

    /** Whether this is the term of a lock. Such terms are usually short. */
    default boolean isOfLock() {
        return false;
    }

    /** A guard has let a write of this term pass. */
    default void admitted(String resource) {}

    /** The resource that has let this term pass was last written through another store, and no move was made. */
    default void tookFromOtherStore(String resource) {}

    /** Whether a larger token at a resource would point to a changed store, rather than to a successor. */
    default boolean isRefusalSuspect() {
        return false;
    }

    /** A guard has refused a write of this term. That does not end the term. */
    default void refused(Refusal refusal) {}

    /** A resource has accepted a larger token: ends the term. */
    void superseded();
}
