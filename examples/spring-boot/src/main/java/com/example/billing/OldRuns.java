package com.example.billing;

import io.mandate.spring.boot.LeaderOnly;
import java.util.concurrent.TimeUnit;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** An ordinary scheduled method, which one added line puts on one instance. The next run makes up for a lost one. */
@Component
class OldRuns {
    private final JdbcClient database;

    OldRuns(JdbcClient database) {
        this.database = database;
    }

    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.HOURS)
    @LeaderOnly
    void delete() {
        database.sql("DELETE FROM billing_run WHERE slot < now() - interval '10 years'")
                .update();
    }
}
