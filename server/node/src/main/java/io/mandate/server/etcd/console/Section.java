package io.mandate.server.etcd.console;

import io.mandate.etcdapi.console.View;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.keyspace.api.Bytes;
import io.mandate.server.etcd.call.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** One part of the console. Runs on the consoles' thread. */
interface Section {
    /** Of a table. People filter for more. */
    int ROWS_MAX = 200;

    /** Of a key or value that is shown. */
    int TEXT_BYTES_MAX = 300;

    /**
     * What the caller may see of the local copy. Reads it before it returns; only what other nodes must say comes
     * later.
     */
    CompletableFuture<View.Builder> view(ViewRequest request, Caller caller);

    static String shortened(Bytes bytes) {
        return ShownText.of(bytes.sharedArray(), TEXT_BYTES_MAX);
    }

    static <T> CompletableFuture<List<T>> all(Stream<CompletableFuture<T>> rows) {
        List<CompletableFuture<T>> asked = rows.toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        answered -> asked.stream().map(CompletableFuture::join).toList());
    }
}
