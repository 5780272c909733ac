package com.example.micronaut;

import io.mandate.election.Run;
import io.micronaut.data.jdbc.runtime.JdbcOperations;
import io.micronaut.transaction.annotation.Transactional;
import jakarta.inject.Singleton;
import java.time.ZoneOffset;

/** An ordinary transactional bean. It takes the run only so that the table shows which instance has run each slot. */
@Singleton
class Invoices {
    private final JdbcOperations database;

    Invoices(JdbcOperations database) {
        this.database = database;
    }

    @Transactional
    void billAll(Run run) {
        database.prepareStatement("INSERT INTO billing_run (slot, instance, token) VALUES (?, ?, ?)", insert -> {
            insert.setObject(1, run.slot().atOffset(ZoneOffset.UTC));
            insert.setString(2, run.term().candidate());
            insert.setLong(3, run.term().token());
            return insert.executeUpdate();
        });
    }
}
