package example.outbox;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.MissedRuns;
import io.mandate.election.job.Pieces;
import io.mandate.outbox.Message;
import io.mandate.outbox.Outbox;
import io.mandate.outbox.OutboxHandler;
import io.mandate.spring.boot.GuardedJob;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Which handlers start, and what ends their calls. */
@Tag("integration")
@Timeout(120)
class HandlersTest {
    record Refund(int invoice) {}

    @Transactional
    static class InTransaction {
        @OutboxHandler(name = "refund")
        void refund(Refund refund) {}
    }

    static class Later {
        @Async
        @OutboxHandler(name = "refund")
        void refund(Refund refund) {}
    }

    static class WithAFuture {
        @OutboxHandler(name = "refund")
        CompletableFuture<?> refund(Refund refund) {
            return new CompletableFuture<>();
        }
    }

    static class Twice {
        @OutboxHandler(name = "charge")
        void refund(Refund refund) {}
    }

    @Test
    void aHandlerWhoseReturnProvesNothingFailsTheStartup() {
        Map.of(
                        InTransaction.class,
                        "@Transactional",
                        Later.class,
                        "@Async",
                        WithAFuture.class,
                        "write it as void",
                        Twice.class,
                        "the same name")
                .forEach((handler, words) -> assertThatThrownBy(() -> Shop.start(Server.H2.newDatabase(), "", handler))
                        .hasMessageContaining(words));
    }

    @Test
    void aCallThatHangsIsRetriedIfItHeedsItsInterruptionAndOtherwiseTakesOneThread() throws Exception {
        try (var application = Shop.start(
                Server.H2.newDatabase(), "mandate.outbox.deliver=true mandate.outbox.lease=3s time-limit=1s")) {
            Shop shop = application.getBean(Shop.class);
            CompletableFuture<Boolean> answer = new CompletableFuture<>();
            shop.onCharge = (charge, delivery) -> {
                if (charge.invoice() == 0) {
                    delivery.complete(answer::join);
                } else if (delivery.attempt() == 1) {
                    answer.get();
                }
                shop.settle(charge, delivery);
            };
            shop.send(new Shop.Charge(0, ""), new Shop.Charge(1, ""));

            eventually("one is settled", () -> shop.settled().equals(List.of(1)));
            eventually("one is dead", () -> shop.outbox.admin().dead().size() == 1);
            assertThat(shop.outbox.admin().dead().getFirst().attempts()).isEqualTo(1);
            answer.complete(true);
        }
    }

    public static class Gift {
        private boolean isWrapped;

        public boolean isWrapped() {
            return isWrapped;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Gift;
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }

    static class Gifts {
        @OutboxHandler(name = "gift")
        void gift(Gift gift) {}
    }

    @Test
    void aPayloadThatWouldChangeAndATransactionOfAnotherDatabaseAreRefused() throws Exception {
        try (var application = Shop.start(Server.H2.newDatabase(), "", Gifts.class)) {
            Shop shop = application.getBean(Shop.class);
            Gift wrapped = new Gift();
            wrapped.isWrapped = true;
            assertThatThrownBy(() -> shop.send(wrapped)).hasMessageContaining("does not equal");

            TransactionTemplate other = new TransactionTemplate(
                    new JdbcTransactionManager(new DriverManagerDataSource(Server.H2.newDatabase())));
            assertThatThrownBy(() -> shop.transactions.executeWithoutResult(
                            _ -> other.executeWithoutResult(_ -> shop.outbox.send(new Gift()))))
                    .hasMessageContaining("open transaction");
        }
    }

    @Test
    void aGoodMessageOvertakesBadOnesWhichGetFewCalls() throws Exception {
        try (var application = Shop.start(Server.H2.newDatabase(), "")) {
            Shop shop = application.getBean(Shop.class);
            AtomicInteger callsBefore = new AtomicInteger();
            shop.onCharge = (charge, delivery) -> {
                if (charge.invoice() == 0) {
                    throw new IOException("refused");
                }
                callsBefore.set(shop.keys.size());
                shop.settle(charge, delivery);
            };
            shop.send(Collections.nCopies(500, new Shop.Charge(0, "")).toArray());
            shop.jdbc.update("UPDATE mandate_outbox SET due = due - 1000");
            shop.send(new Shop.Charge(1, ""));
            shop.outbox.start();

            eventually("it is settled", () -> shop.settled().equals(List.of(1)));
            assertThat(callsBefore.get()).isLessThan(30);
        }
    }

    static class BillingJob {
        private final Outbox outbox;
        private final AtomicInteger runs = new AtomicInteger();

        BillingJob(Outbox outbox) {
            this.outbox = outbox;
        }

        int runs() {
            return runs.get();
        }

        @GuardedJob(name = "bill", fixedRate = "1s", missedRuns = MissedRuns.LATEST)
        void bill(Pieces pieces) {
            pieces.once(
                    "ada", () -> outbox.send(Message.of(new Shop.Charge(7, "")).withKey("ada")));
            runs.incrementAndGet();
        }
    }

    @Test
    void aPieceOfAJobSends() throws Exception {
        try (var application = Shop.start(Server.H2.newDatabase(), "mandate.outbox.deliver=true", BillingJob.class)) {
            eventually(
                    "three runs have succeeded",
                    () -> application.getBean(BillingJob.class).runs() >= 3);
            eventually(
                    "it is mailed",
                    () -> !application.getBean(Shop.class).receipts.isEmpty());

            assertThat(application.getBean(Shop.class).settled()).containsExactly(7);
        }
    }
}
