package io.mandate.testkit;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A member does not depend on the application's executor for more than its work and its callbacks. */
@Timeout(60)
@ExtendWith(ElectionExtension.class)
class WorkloadExecutorTest {
    private static PartitionMembership join(PausableStore store, String member, Executor executor) {
        return PartitionedWorkload.of(store, "orders", 2)
                .member(member)
                .rebalanceDelay(Duration.ZERO)
                .executor(executor)
                .join(partition -> partition.drainRequested().get());
    }

    @Test
    void aMemberClosesAfterItsExecutor(PausableStore store) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            PartitionMembership member = join(store, "a", threads);
            eventually("it works", () -> member.owned().size() == 2);

            threads.shutdown();

            eventually("it has left", member.closeAsync()::isDone);
        }
    }

    @Test
    void aMemberWhoseExecutorBlocksHandsAPartitionOver(PausableStore store) {
        AtomicBoolean isFull = new AtomicBoolean();
        CompletableFuture<Boolean> hasRoom = new CompletableFuture<>();
        Executor blocking = task -> {
            if (isFull.get()) {
                hasRoom.join();
            }
            Thread.startVirtualThread(task);
        };
        try (PartitionMembership first = join(store, "a", blocking)) {
            eventually("it works", () -> first.owned().size() == 2);
            isFull.set(true);

            try (PartitionMembership second = join(store, "b", Thread::startVirtualThread)) {
                try {
                    eventually("the second has its share", () -> second.owned().size() == 1);
                } finally {
                    hasRoom.complete(true);
                }
            }
        }
    }
}
