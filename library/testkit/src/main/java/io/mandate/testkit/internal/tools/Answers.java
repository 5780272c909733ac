package io.mandate.testkit.internal.tools;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.store.StoreException;
import io.mandate.testkit.Eventually;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Retries requests to a store whose servers a test kills and restarts. */
public final class Answers {
    private Answers() {}

    /**
     * Sends a request and returns its result, retrying for up to {@link Eventually#LIMIT} while the request fails with
     * a {@link StoreException}. Requests in flight fail in that way when a server dies, and all requests do while no
     * server is available.
     *
     * @param request sends the request. Because of the retries, a write may take effect more than once
     * @throws AssertionError if no attempt succeeds in time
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
