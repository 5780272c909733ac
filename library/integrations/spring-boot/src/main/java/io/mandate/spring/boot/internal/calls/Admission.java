package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.spi.jdbc.ThreadScope;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * The permit for one call of a {@code LeaderOnly} or {@code WithLock} method to run in a term. Until the permit is
 * released with {@link #leave}, a hand-over waits for the call, or the lock stays held. The term can still end earlier,
 * as when its lease expires or the lock's hold limit passes. Thread-safe.
 */
public final class Admission {
    private final Term term;
    private final Supplier<CompletableFuture<Void>> leave;
    private final @Nullable SharedAdmission shared;

    /** @param leave releases the permit; it is called at most once */
    public Admission(Term term, Supplier<CompletableFuture<Void>> leave) {
        this(term, leave, null);
    }

    /** @param shared the shared admission of which this permit is one share, or null if it is not shared */
    Admission(Term term, Supplier<CompletableFuture<Void>> leave, @Nullable SharedAdmission shared) {
        this.shared = shared;
        this.term = term;
        this.leave = SingletonSupplier.of(leave);
    }

    /** Returns an admission for a nested call, whose caller already holds the term. Leaving it releases nothing. */
    public static Admission ofCaller(Term term) {
        return new Admission(term, () -> CompletableFuture.completedFuture(null));
    }

    public Term term() {
        return term;
    }

    /** Enters this admission's term on this thread. Closing the scope releases the permit. */
    public ThreadScope enter() {
        return RunContext.current().in(term).enter().andThen(() -> leave().join());
    }

    /** Returns the handle through which a transaction can prolong this admission; empty for a nested call. */
    Optional<SharedAdmission> shared() {
        return Optional.ofNullable(shared);
    }

    /** Returns the same admission with an action that runs after its release. */
    Admission afterLeaving(Runnable action) {
        return new Admission(term, () -> leave().whenComplete((left, failure) -> action.run()), shared);
    }

    /** Releases the permit, and completes when the next call may be admitted. It is idempotent. */
    CompletableFuture<Void> leave() {
        return leave.get();
    }
}
