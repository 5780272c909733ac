package io.mandate.store.etcd;

import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Halves a batch until the store accepts its parts. A store does not tell its limits, and the largest batch has four
 * times the bytes that etcd accepts by default. The items of a batch need not take effect together.
 */
final class Batches {
    private Batches() {}

    /** @param send one request for some items, which can be repeated without harm; its answers are in their order */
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
