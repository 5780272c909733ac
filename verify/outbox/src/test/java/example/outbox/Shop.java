package example.outbox;

import io.mandate.outbox.Delivery;
import io.mandate.outbox.Handler;
import io.mandate.outbox.Outbox;
import io.mandate.outbox.OutboxHandler;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** An application whose handlers do what a test sets. */
@EnableAutoConfiguration
class Shop {
    record Charge(int invoice, String note) {}

    record Receipt(int invoice) {}

    final Queue<String> keys = new ConcurrentLinkedQueue<>();
    final Queue<Integer> receipts = new ConcurrentLinkedQueue<>();
    final Outbox outbox;
    final JdbcTemplate jdbc;
    final TransactionTemplate transactions;
    volatile Handler.Work<Charge> onCharge = this::settle;

    Shop(Outbox outbox, JdbcTemplate jdbc, TransactionTemplate transactions) {
        this.outbox = outbox;
        this.jdbc = jdbc;
        this.transactions = transactions;
        jdbc.execute("CREATE TABLE IF NOT EXISTS settled (invoice INT)");
    }

    static ConfigurableApplicationContext start(String url, String properties, Class<?>... more) {
        return new SpringApplicationBuilder(Shop.class)
                .sources(more)
                .properties(
                        "spring.datasource.url=" + url,
                        "spring.application.name=shop",
                        "spring.main.banner-mode=off",
                        "logging.level.root=off",
                        "mandate.outbox.deliver=false")
                .properties(properties.split(" ", -1))
                .run();
    }

    @OutboxHandler(name = "charge", timeLimit = "${time-limit:5m}")
    void charge(Charge charge, Delivery delivery) throws Exception {
        keys.add(delivery.idempotencyKey());
        onCharge.handle(charge, delivery);
    }

    void settle(Charge charge, Delivery delivery) {
        delivery.complete(() -> {
            jdbc.update("INSERT INTO settled VALUES (?)", charge.invoice);
            outbox.send(new Receipt(charge.invoice));
        });
    }

    @OutboxHandler(name = "receipt")
    void mail(Receipt receipt) {
        receipts.add(receipt.invoice);
    }

    void send(Object... messages) {
        transactions.executeWithoutResult(_ -> Stream.of(messages).forEach(outbox::send));
    }

    List<Integer> settled() {
        return jdbc.queryForList("SELECT invoice FROM settled", Integer.class);
    }

    void reset() {
        jdbc.update("DELETE FROM settled");
        jdbc.update("DELETE FROM mandate_outbox");
        keys.clear();
        receipts.clear();
        onCharge = this::settle;
    }
}
