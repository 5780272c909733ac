package io.mandate.testkit;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.store.StoreException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Waits for the answers of a store whose servers come and go. */
public final class Answers {
    private Answers() {}

    /**
     * Asks again, {@link Eventually#LIMIT} at most, for as long as requests fail with a {@link StoreException}: those
     * under way do when a server dies, and all do while there is none.
     *
     * @param request sends a request; a write may be carried out several times
     * @throws AssertionError if there is no answer in time
     */
    public static <A> A await(Supplier<? extends CompletionStage<A>> request) {
        return eventually("the store answers", () -> ask(request), Optional::isPresent)
                .orElseThrow();
    }

    private static <A> Optional<A> ask(Supplier<? extends CompletionStage<A>> request) {
        try {
            return Optional.of(request.get().toCompletableFuture().join());
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof StoreException) {
                return Optional.empty();
            }
            throw failed;
        }
    }
}
