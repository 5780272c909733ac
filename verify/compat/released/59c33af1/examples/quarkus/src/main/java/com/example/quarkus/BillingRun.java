package com.example.quarkus;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** The row that a run writes. The table has no unique key, so that a second run of a slot would show. */
@Entity
@Table(name = "billing_run")
class BillingRun {
    @Id
    Instant slot;

    String instance;
    long token;

    BillingRun() {}

    BillingRun(Instant slot, String instance, long token) {
        this.slot = slot;
        this.instance = instance;
        this.token = token;
    }
}
