package com.example.recipes;

import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderOnly;
import java.time.Instant;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;

/** One job in the two deployments that take it from ShedLock to an exactly-once job. */
final class LeavingShedLock {
    private LeavingShedLock() {}

    static class FirstDeployment {
        private final JdbcTemplate jdbc;

        FirstDeployment(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Scheduled(cron = "${billing.cron}")
        @SchedulerLock(name = "bill", lockAtLeastFor = "2m")
        @LeaderOnly(name = "bill")
        void bill() {
            jdbc.update("INSERT INTO invoice (slot) VALUES (?)", Instant.now().toString());
        }
    }

    static class SecondDeployment {
        private final JdbcTemplate jdbc;

        SecondDeployment(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @GuardedJob(name = "bill", cron = "${billing.cron}")
        void bill(Instant slot) {
            jdbc.update("INSERT INTO invoice (slot) VALUES (?)", slot.toString());
        }
    }
}
