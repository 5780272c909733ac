package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.internal.tools.ForwardingStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeftoversTest {
    private final InMemoryStore store = new InMemoryStore();
    private final Leftovers leftovers = new Leftovers();

    @AfterEach
    void close() {
        store.close();
    }

    private static <A> A get(CompletionStage<A> answer) {
        return answer.toCompletableFuture().join();
    }

    @Test
    void aKeyIsRemovedAlthoughTheAnswerToItsWriteIsLost() {
        LeaseStore silent = leftovers.remembering(new ForwardingStore(store) {
            @Override
            public CompletionStage<CasResult> compareAndSet(String key, long version, String value, long leaseId) {
                get(inner.compareAndSet(key, version, value, leaseId));
                return CompletableFuture.failedFuture(new StoreException("lost"));
            }
        });
        silent.compareAndSet("k/single", 0, "v", 0);
        silent.compareAndSetAll(List.of(new ConditionalPut("k/batched", 0, "v")), 0);
        assertThat(get(store.list("k/", 10))).hasSize(2);

        leftovers.remove(store, LeftoversTest::get);

        assertThat(get(store.list("k/", 10))).isEmpty();
    }

    @Test
    void aWriteThatIsUnderWayOrComesLaterLeavesNoKey() {
        CompletableFuture<Void> arrival = new CompletableFuture<>();
        LeaseStore slow = leftovers.remembering(new ForwardingStore(store) {
            @Override
            public CompletionStage<CasResult> compareAndSet(String key, long version, String value, long leaseId) {
                return arrival.thenCompose(arrived -> inner.compareAndSet(key, version, value, leaseId));
            }
        });
        CompletionStage<CasResult> underWay = slow.compareAndSet("k/under-way", 0, "v", 0);

        leftovers.remove(store, new Leftovers.Waiting() {
            @Override
            public <A> A get(CompletionStage<A> answer) {
                arrival.complete(null);
                return LeftoversTest.get(answer);
            }
        });

        assertThat(underWay).isCompleted();
        assertThat(slow.compareAndSet("k/later", 0, "v", 0)).isCompletedExceptionally();
        assertThat(get(store.list("k/", 10))).isEmpty();
    }
}
