package example.outbox;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.outbox.Delivery;
import io.mandate.outbox.Message;
import io.mandate.outbox.Outbox;
import io.mandate.outbox.OutboxAdmin;
import io.mandate.outbox.OutboxChecks;
import io.mandate.outbox.UndeliverableException;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("servers")
@Timeout(180)
@ParameterizedClass
@EnumSource
@SuppressWarnings("NullAway.Init")
class OutboxTest {
    private static final Shop.Charge ONE = new Shop.Charge(1, "");
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private static String url;
    private static ConfigurableApplicationContext application;

    @Parameter
    Server server;

    private final Shop shop = application.getBean(Shop.class);
    private final Outbox outbox = shop.outbox;
    private final OutboxChecks checks = OutboxChecks.of(outbox);

    @BeforeParameterizedClassInvocation
    static void start(Server server) throws Exception {
        url = server.newDatabase();
        application = Shop.start(url, "mandate.outbox.lease=2s spring.datasource.hikari.maximum-pool-size=4");
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        application.close();
    }

    @AfterEach
    void reset() {
        outbox.close();
        shop.reset();
    }

    @Test
    void aMessageExistsOnlyIfItsTransactionCommits() {
        shop.transactions.executeWithoutResult(status -> {
            outbox.send(new Shop.Charge(2, ""));
            status.setRollbackOnly();
        });
        List<String> notes = new CopyOnWriteArrayList<>();
        shop.onCharge = (charge, delivery) -> {
            notes.add(charge.note());
            shop.settle(charge, delivery);
        };
        String note = "\0'€😀".repeat(10_000);
        shop.send(new Shop.Charge(1, note));

        assertThat(checks.deliverDue()).isEqualTo(2);
        assertThat(notes).containsExactly(note);
        assertThat(shop.settled()).containsExactly(1);
        assertThat(shop.receipts).containsExactly(1);
        assertThat(outbox.admin().backlog()).isEmpty();
    }

    @Test
    void aSendNeedsAnOpenTransactionThatMayWrite() {
        List<Throwable> refusals = new ArrayList<>();
        Runnable send = () -> refusals.add(catchThrowable(() -> outbox.send(ONE)));
        TransactionTemplate readOnly =
                new TransactionTemplate(Objects.requireNonNull(shop.transactions.getTransactionManager()));
        readOnly.setReadOnly(true);

        send.run();
        readOnly.executeWithoutResult(_ -> send.run());
        shop.transactions.executeWithoutResult(
                _ -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        send.run();
                    }

                    @Override
                    public void afterCompletion(int status) {
                        send.run();
                    }
                }));

        assertThat(refusals).hasSize(4).allMatch(IllegalStateException.class::isInstance);
        assertThatThrownBy(() -> shop.send(new Shop.Charge(1, "x".repeat(300_000))))
                .hasMessageContaining("262144");
        assertThatThrownBy(() -> shop.send("text")).hasMessageContaining("no handler");
        assertThat(checks.deliverDue()).isZero();
    }

    @Test
    void aSendInATenantsSchemaIsRefused() {
        boolean isMySql = server == Server.MYSQL || server == Server.MARIADB;
        shop.jdbc.execute("CREATE SCHEMA tenant");
        String use = isMySql ? "USE " : server == Server.H2 ? "SET SCHEMA " : "SET LOCAL search_path = ";
        String home = isMySql ? url.replaceFirst(".*/(\\w+)\\?.*", "$1") : "public";

        shop.transactions.executeWithoutResult(_ -> {
            shop.jdbc.execute(use + "tenant");
            try {
                for (Object message : List.of(ONE, Message.of(ONE).withKey("k"))) {
                    assertThatThrownBy(() -> outbox.send(message)).hasMessageContaining("another schema");
                }
            } finally {
                shop.jdbc.execute(use + home);
            }
        });
    }

    @Test
    void aSecondMessageWithAKeyIsDroppedAndAFutureOneWaits() {
        Message keyed = Message.of(ONE).withKey("invoice-1");
        shop.send(
                keyed,
                keyed,
                Message.of(new Shop.Charge(2, "")).dueAt(Instant.now().plus(Duration.ofDays(9))));
        checks.deliverDue();
        assertThat(shop.transactions.<Boolean>execute(_ -> outbox.send(keyed))).isFalse();
        assertThat(shop.settled()).containsExactly(1);

        checks.skipWaits().deliverDue();
        assertThat(shop.settled()).containsExactlyInAnyOrder(1, 2);
    }

    @ParameterizedTest
    @EnumSource
    void aReplacedAttemptCompletesNothing(Delivery.Step step) {
        shop.send(ONE);
        try (OutboxChecks.Call frozen = checks.pauseAt(step)) {
            frozen.replace();
        }
        checks.skipWaits().deliverDue();

        assertThat(shop.settled()).containsExactly(1);
        assertThat(shop.receipts).containsExactly(1);
        assertThat(shop.keys).hasSize(2).containsOnly(shop.keys.peek());
    }

    @Test
    void aCompletionThatFailedCountsEvenIfItIsCaughtAndOneThatCommittedIsFinal() {
        shop.onCharge = (charge, delivery) -> {
            var _ = catchThrowable(() -> delivery.complete(() -> shop.jdbc.execute("INSERT INTO missing VALUES (1)")));
        };
        shop.send(ONE);
        assertThatThrownBy(checks::deliverDue).hasStackTraceContaining("missing");
        assertThat(checks.deliverDue()).as("before the pause is over").isZero();

        shop.onCharge = (charge, delivery) -> {
            shop.settle(charge, delivery);
            throw new IOException("afterwards");
        };
        assertThatThrownBy(checks.skipWaits()::deliverDue).hasRootCauseMessage("afterwards");

        assertThat(checks.skipWaits().deliverDue()).isZero();
        assertThat(shop.settled()).containsExactly(1);
    }

    @Test
    void retriesEndWithinADayAndARetryAfterItMustBeConfirmed() {
        shop.onCharge = (charge, _) -> {
            throw charge.invoice() == 1 ? new IOException("down") : new UndeliverableException("no such card", null);
        };
        shop.send(ONE, new Shop.Charge(2, ""));
        assertThatThrownBy(checks::deliverDue).hasMessageContaining("2 of 2");
        shop.send(new Shop.Receipt(3));
        shop.jdbc.update("UPDATE mandate_outbox SET first_call = first_call - ? WHERE state = 1", DAY_MILLIS);
        shop.jdbc.update(
                "UPDATE mandate_outbox SET due = due - ?, since = since - ? WHERE state = 0",
                9 * DAY_MILLIS,
                9 * DAY_MILLIS);
        assertThat(outbox.admin().backlog().getLast().oldest()).isGreaterThanOrEqualTo(Duration.ofDays(9));
        checks.skipWaits().deliverDue();

        assertThat(shop.keys).as("calls").hasSize(2);
        assertThat(shop.receipts).as("one that was never attempted").containsExactly(3);
        assertThat(application
                        .getBean(MeterRegistry.class)
                        .get("mandate.outbox.dead")
                        .gauge()
                        .value())
                .isEqualTo(2);
        Map<Boolean, OutboxAdmin.DeadMessage> dead = outbox.admin().dead().stream()
                .collect(Collectors.toMap(OutboxAdmin.DeadMessage::keyMayBeForgotten, each -> each));
        OutboxAdmin.DeadMessage late = Objects.requireNonNull(dead.get(true));
        assertThat(late.cause()).contains("down");
        assertThatThrownBy(() -> outbox.admin().retry(late.id(), false)).hasMessageContaining("forgotten");

        outbox.admin().retry(late.id(), true);
        outbox.admin().discard(Objects.requireNonNull(dead.get(false)).id());
        shop.onCharge = shop::settle;
        checks.deliverDue();
        assertThat(shop.settled()).containsExactly(1);
        assertThat(shop.keys).endsWith(late.id());
        assertThat(outbox.admin().backlog()).isEmpty();
    }

    @Test
    void aMessageOfAnOlderVersionIsDelivered() {
        shop.send(ONE);
        shop.jdbc.update("UPDATE mandate_outbox SET payload = '{}'");
        checks.deliverDue();
        assertThat(shop.settled()).containsExactly(0);
    }

    @Test
    void aDuplicateWaitsForNoDeliveryAndHoldsUpNoSender() {
        List<Message> keyed = IntStream.range(0, 50)
                .mapToObj(key -> Message.of(ONE).withKey("k" + key))
                .toList();
        shop.send(keyed.toArray());
        try (var _ = checks.pauseAt(Delivery.Step.BEFORE_COMMIT)) {
            shop.transactions.executeWithoutResult(_ -> {
                assertThat(keyed).noneMatch(outbox::send);
                CompletableFuture.runAsync(
                                () -> shop.send(Collections.nCopies(20, ONE).toArray()), Thread::startVirtualThread)
                        .join();
            });
        }
    }

    @Test
    void aMessageOfANewerVersionWaits() {
        shop.send(ONE, new Shop.Receipt(1));
        shop.jdbc.update(
                "UPDATE mandate_outbox SET payload = ? WHERE handler = 'charge'",
                "{\"invoice\":1,\"note\":\"\",\"currency\":\"CHF\"}");
        shop.jdbc.update("UPDATE mandate_outbox SET handler = 'refund' WHERE handler = 'receipt'");

        assertThatThrownBy(checks::deliverDue).hasCauseInstanceOf(NoSuchFieldException.class);

        assertThat(shop.keys).isEmpty();
        assertThat(outbox.admin().backlog())
                .map(each -> each.handler() + each.waiting() + each.dead())
                .containsExactly("charge10", "refund10");
        assertThat(shop.jdbc.queryForList("SELECT first_call FROM mandate_outbox", Long.class))
                .containsOnly(0L);
        outbox.admin().discard(outbox.admin().dead().getFirst().id());
        assertThat(outbox.admin().backlog()).hasSize(1);
    }

    @Test
    void twoInstancesShareABacklogWhileASenderIsOpen() throws Exception {
        shop.send(IntStream.range(0, 200)
                .mapToObj(invoice -> new Shop.Charge(invoice, ""))
                .toArray());
        try (var other = Shop.start(url, "mandate.outbox.deliver=true");
                Connection open = DriverManager.getConnection(url)) {
            open.setAutoCommit(false);
            other.getBean(Outbox.class).send(open, ONE);
            outbox.start();

            eventually(
                    "all are mailed",
                    () -> shop.receipts.size()
                                    + other.getBean(Shop.class).receipts.size()
                            >= 200);
            open.rollback();
        }
        assertThat(shop.settled()).hasSize(200).doesNotHaveDuplicates();
        eventually(
                "no row is left",
                () -> shop.jdbc.queryForList("SELECT id FROM mandate_outbox").isEmpty());
    }

    @Test
    void aLongCompletionKeepsItsLeaseWithAnExhaustedPoolAndFinishesInAShutdown() throws Exception {
        CountDownLatch goesOn = new CountDownLatch(1);
        JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(url));
        shop.onCharge = (charge, delivery) -> delivery.completeWith(_ -> {
            shop.jdbc.update("INSERT INTO settled VALUES (?)", charge.invoice());
            goesOn.await();
        });
        shop.send(ONE, ONE, ONE, ONE, ONE);
        outbox.start();

        eventually(
                "the leases have been renewed beyond their first end",
                () -> admin.queryForList("SELECT id FROM mandate_outbox WHERE state = 5 AND due > (SELECT"
                                        + " MAX(due) + 2000 FROM mandate_outbox WHERE state = 3)")
                                .size()
                        == 4);
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(outbox::close, Thread::startVirtualThread);
        eventually("it stops", () -> !outbox.isStarted());
        goesOn.countDown();
        stopped.get();

        assertThat(shop.settled()).hasSize(4);
        assertThat(admin.queryForList("SELECT attempt FROM mandate_outbox WHERE state < 5", Integer.class))
                .containsExactly(0);
    }
}
