package io.mandate.server.raft.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RelievedEventLoopTest {
    @Test
    void theAnswersOfAIterationDoNotWaitForItsFsync() throws Exception {
        RelievedEventLoop loop = new RelievedEventLoop();
        List<String> order = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        try {
            loop.execute(() -> loop.executeAfterEventLoopIteration(() -> {
                loop.executeBlocking(() -> order.add("fsync"), () -> done.complete(null));
                loop.execute(() -> order.add("answer"));
            }));
            done.get(1, TimeUnit.MINUTES);
            assertThat(order).containsExactly("answer", "fsync");
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
