package io.mandate.store.dynamodb;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.StoreException;
import java.util.concurrent.CompletionStage;

final class Answers {
    private Answers() {}

    /** The message of a request that must fail. */
    static String failure(CompletionStage<?> request) {
        return String.valueOf(
                assertThatThrownBy(() -> request.toCompletableFuture().join())
                        .cause()
                        .isInstanceOf(StoreException.class)
                        .actual()
                        .getMessage());
    }
}
