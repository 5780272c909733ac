package io.mandate.spring.boot;

import io.mandate.election.Term;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** Lets one call work in a term, until it leaves. Thread-safe. */
final class Admission {
    private final Term term;
    private final Supplier<CompletableFuture<Void>> leave;
    private final @Nullable SharedAdmission shared;

    /** @param leave is called once */
    Admission(Term term, Supplier<CompletableFuture<Void>> leave) {
        this(term, leave, null);
    }

    /** @param shared what this is a share of */
    Admission(Term term, Supplier<CompletableFuture<Void>> leave, @Nullable SharedAdmission shared) {
        this.shared = shared;
        this.term = term;
        this.leave = SingletonSupplier.of(leave);
    }

    /** To a term that the caller holds already. */
    static Admission ofCaller(Term term) {
        return new Admission(term, () -> CompletableFuture.completedFuture(null));
    }

    Term term() {
        return term;
    }

    /** What a transaction can keep; empty if the term is the caller's. */
    Optional<SharedAdmission> shared() {
        return Optional.ofNullable(shared);
    }

    /** The same admission, with an action for when it has left. */
    Admission afterLeaving(Runnable action) {
        return new Admission(term, () -> leave().whenComplete((left, failure) -> action.run()), shared);
    }

    /** Completes when the next call may be admitted. Harmless when repeated. */
    CompletableFuture<Void> leave() {
        return leave.get();
    }
}
