package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.StoreException;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Waits for the answers of a store. */
final class Answers {
    private static final long SECONDS_MAX = 60;

    private Answers() {}

    static <A> A get(CompletionStage<A> answer) throws Exception {
        return answer.toCompletableFuture().get(SECONDS_MAX, TimeUnit.SECONDS);
    }

    /** Writes a record at the version that it has, and returns the next. */
    static String write(JdbcRecords records, String name, String content) throws Exception {
        return get(records.compareAndSet(name, get(records.read(name)).version(), content, ""))
                .orElseThrow();
    }

    /** The message of the exception with which a request has to fail. */
    static String failureOf(CompletionStage<?> answer) throws Exception {
        try {
            throw new AssertionError("it has answered " + get(answer));
        } catch (ExecutionException failed) {
            assertThat(failed).hasCauseInstanceOf(StoreException.class);
            return Objects.requireNonNull(failed.getCause()).toString();
        }
    }
}
