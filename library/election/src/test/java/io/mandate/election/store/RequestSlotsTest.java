package io.mandate.election.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.records.CasStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RequestSlotsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final RequestSlots slots =
            new RequestSlots("the store", 1, RequestTimeout.fixed(Duration.ofSeconds(4)), nanos::get);
    private final List<String> sent = new ArrayList<>();

    private CompletableFuture<String> send(String name) {
        CompletableFuture<String> answer = new CompletableFuture<>();
        slots.send(CasStore.isLease(name), answer, () -> sent.add(name));
        return answer;
    }

    @Test
    void aLeaseDoesNotWaitForOtherRecordsAndIsNotRefusedWithThem() {
        for (int i = 0; i <= RequestSlots.WAITING_MAX; i++) {
            assertThat(send("keys/" + i)).isNotDone();
        }
        assertThatThrownBy(send("keys/0")::join).hasMessageContaining("10000 requests to the store wait");

        send("lease/1");

        assertThat(sent).containsExactly("keys/0", "lease/1");
    }

    @Test
    void aRequestThatHasTimedOutWhileItWaitedIsNotSentAndFreesNoSlot() {
        CompletableFuture<String> first = send("keys/1");
        send("keys/2").cancel(false);
        send("keys/3");
        send("keys/4");

        first.complete("");

        assertThat(sent).containsExactly("keys/1", "keys/3");
    }

    @Test
    void aRequestWithLittleTimeLeftGivesWayToOneThatCanBeAnswered() {
        CompletableFuture<String> first = send("keys/1");
        CompletableFuture<String> late = send("keys/2");
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(3_500));
        send("keys/3");

        first.complete("");

        assertThat(sent).containsExactly("keys/1", "keys/3");
        assertThatThrownBy(late::join).hasMessageContaining("was not sent, because it has waited 3500 ms");
    }

    @Test
    void requestsThatFailAtOnceDoNotOverflowTheStack() {
        CompletableFuture<String> first = send("keys/1");
        for (int i = 1; i < RequestSlots.WAITING_MAX; i++) {
            slots.send(false, new CompletableFuture<>(), () -> {
                throw new StoreException("closed");
            });
        }
        send("keys/2");

        first.complete("");

        assertThat(sent).containsExactly("keys/1", "keys/2");
    }
}
