package io.mandate.store.etcd;

import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends a batch to etcd as one request, and splits it in half recursively if the server rejects it as too large. The
 * server does not publish its limits, and the library's largest batch is four times etcd's default request size.
 * Splitting is safe because batches need not be atomic.
 */
final class Batches {
    private Batches() {}

    /**
     * Sends the items, and returns the results in the same order.
     *
     * @param send sends one request for some items, which must be safe to repeat, and returns their results in order
     */
    static <I, A> CompletableFuture<List<A>> ask(List<I> items, Function<List<I>, CompletableFuture<List<A>>> send) {
        List<I> all = List.copyOf(items);
        return send.apply(all).exceptionallyCompose(failure -> {
            if (all.size() < 2 || !Refusals.isTooLarge(Status.fromThrowable(failure))) {
                return CompletableFuture.failedFuture(failure);
            }
            int half = all.size() / 2;
            return ask(all.subList(0, half), send)
                    .thenCombine(
                            ask(all.subList(half, all.size()), send),
                            (first, second) -> Stream.concat(first.stream(), second.stream())
                                    .toList());
        });
    }
}
