package com.example.billing;

import io.mandate.outbox.Delivery;
import io.mandate.outbox.Outbox;
import io.mandate.outbox.OutboxHandler;
import java.time.Instant;
import java.time.ZoneOffset;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Charges each bill and mails its receipt. The lines in the log stand for the calls to two other services. */
@Component
class Payments {
    private static final Logger LOG = LoggerFactory.getLogger(Payments.class);

    record Charge(Instant night) {}

    record Receipt(Instant night) {}

    private final JdbcClient database;
    private final Outbox outbox;

    Payments(JdbcClient database, Outbox outbox) {
        this.database = database;
        this.outbox = outbox;
    }

    @OutboxHandler(name = "charge")
    void charge(Charge charge, Delivery delivery) {
        LOG.info("Charging the bill of {} with the key {}", charge.night(), delivery.idempotencyKey());
        delivery.complete(() -> {
            database.sql("INSERT INTO payment (slot) VALUES (?)")
                    .param(charge.night().atOffset(ZoneOffset.UTC))
                    .update();
            outbox.send(new Receipt(charge.night()));
        });
    }

    @OutboxHandler(name = "receipt")
    void mail(Receipt receipt) {
        LOG.info("Mailing the receipt of {}", receipt.night());
    }
}
