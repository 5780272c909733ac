package io.mandate.console.store;

import io.mandate.election.spi.retry.Causes;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Reads the keys and leases that the console displays into a {@link Snapshot}, without writing to the store. Each kind
 * of store has its own implementation. Methods block. Not thread-safe.
 *
 * @apiNote For integrations.
 */
public interface Survey extends AutoCloseable {
    /**
     * Adds the keys as they are now, and the times of their leases where those are known.
     *
     * @param names the elections and workloads to read; an empty list means all that the store can list
     */
    void read(List<String> names, Snapshot into);

    /** The shortest pause between two readings, for a store whose requests cost money. */
    default long pauseMillisMin() {
        return 0;
    }

    @Override
    default void close() {}

    /** Waits for an answer, and throws its failure. Each request has its own timeout. */
    static <A> A await(CompletionStage<A> answer) {
        try {
            return answer.toCompletableFuture().join();
        } catch (CompletionException failed) {
            throw Causes.unwrap(failed) instanceof RuntimeException cause ? cause : failed;
        }
    }

    /** Cuts a list into pieces for one request each. */
    static <A> List<List<A>> batches(List<A> all, int size) {
        return IntStream.iterate(0, from -> from < all.size(), from -> from + size)
                .mapToObj(from -> all.subList(from, Math.min(all.size(), from + size)))
                .toList();
    }
}
