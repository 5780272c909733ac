package com.example.quarkus;

import io.mandate.election.Run;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;

/** An ordinary transactional bean. It takes the run only so that the table shows which instance has run each slot. */
@ApplicationScoped
class Invoices {
    private final EntityManager entities;

    Invoices(EntityManager entities) {
        this.entities = entities;
    }

    @Transactional
    void billAll(Run run) {
        entities.persist(
                new BillingRun(run.slot(), run.term().candidate(), run.term().token()));
    }
}
