package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.test.AutoConfigureJobChecks;
import io.mandate.spring.boot.test.JobChecks;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;

/** The check of a job's missed slots finds a job that takes its day from the clock. */
@Tag("servers")
class CheckOfMissedSlotsTest {
    @EnableAutoConfiguration
    @AutoConfigureJobChecks
    @Import(Bookings.class)
    static class Application {}

    static class Bookings {
        @Autowired
        JdbcTemplate jdbc;

        @GuardedJob(name = "by-clock", cron = "@daily")
        void byClock(Instant slot) {
            book(Instant.now());
        }

        @GuardedJob(name = "by-slot", cron = "@daily")
        void bySlot(Instant slot, Pieces pieces) {
            pieces.once("day", () -> book(slot));
        }

        private void book(Instant time) {
            jdbc.update("INSERT INTO booking VALUES (?)", day(time));
        }
    }

    private static long day(Instant time) {
        return ChronoUnit.DAYS.between(Instant.EPOCH, time);
    }

    private static void verifyDays(ApplicationContext context, String job) {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        context.getBean(JobChecks.class)
                .verifyCatchUp(
                        job,
                        Duration.ofDays(1),
                        () -> jdbc.update("DELETE FROM booking"),
                        slots -> assertThat(jdbc.queryForList("SELECT day FROM booking ORDER BY day", Long.class))
                                .isEqualTo(slots.stream()
                                        .map(CheckOfMissedSlotsTest::day)
                                        .toList()));
    }

    @Test
    void aJobThatReadsTheClockFailsAndOneThatReadsItsSlotPassesEachTime() {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .properties(
                        "spring.datasource.url=" + Database.POSTGRESQL.create(),
                        "spring.application.name=shop",
                        "mandate.jobs.enabled=false",
                        "mandate.ttl=1m",
                        "logging.level.root=off")
                .run()) {
            context.getBean(JdbcTemplate.class).execute("CREATE TABLE booking (day BIGINT)");

            assertThatThrownBy(() -> verifyDays(context, "by-clock")).hasMessageContaining("use the slot instead");
            verifyDays(context, "by-slot");
            verifyDays(context, "by-slot");

            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.update("DELETE FROM booking");
            context.getBean(JobChecks.class).run("by-slot", Instant.parse("1970-02-01T00:00:00Z"));
            context.getBean(JobChecks.class).run("by-slot", Instant.parse("1970-02-01T00:00:00Z"));
            assertThat(jdbc.queryForList("SELECT day FROM booking", Long.class)).containsExactly(31L);
        }
    }
}
