package io.mandate.server.etcd.console;

import io.mandate.etcdapi.console.View;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.server.etcd.call.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Builds the data for one section of the web console, such as keys, leases or nodes. Runs on the consoles' thread. */
interface Section {
    /**
     * Builds the view that the caller may see. The local replica is read before this method returns; the future waits
     * only for data from other nodes.
     */
    CompletableFuture<View.Builder> view(ViewRequest request, Caller caller);

    static <T> CompletableFuture<List<T>> all(Stream<CompletableFuture<T>> rows) {
        List<CompletableFuture<T>> asked = rows.toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        answered -> asked.stream().map(CompletableFuture::join).toList());
    }
}
