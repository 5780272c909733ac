package example.jobs;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.test.AutoConfigureJobChecks;
import io.mandate.spring.boot.test.JobChecks;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** An application's own tests of a job that keeps {@code @Scheduled}. */
@Tag("integration")
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class ScheduledJobsInTestsTest {
    private static final String NAME = "spring.application.name=kept";
    private static final String OPTIONS = ";DB_CLOSE_DELAY=-1;INIT=CREATE TABLE IF NOT EXISTS mail (id INT)";
    private static final String DATABASE = "spring.datasource.url=jdbc:h2:mem:kept-in-tests" + OPTIONS;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @Import(Mailer.class)
    static class Application {}

    @Component("mailer")
    static class Mailer {
        private final AtomicInteger runs = new AtomicInteger();

        @Autowired
        JdbcTemplate jdbc;

        @Scheduled(cron = "${mails:* * * * * *}")
        @LeaderOnly
        void send() {
            jdbc.update("INSERT INTO mail VALUES (1)");
            runs.incrementAndGet();
        }

        int runs() {
            return runs.get();
        }
    }

    abstract static class RunsItsJob {
        @Test
        void theContextOfTheTestRunsTheJob(@Autowired Mailer mailer) {
            int before = mailer.runs();
            mailer.send();
            assertThat(mailer.runs()).isGreaterThan(before);

            eventually("the job runs", () -> mailer.runs() > before + 1);
        }
    }

    @Nested
    @Order(1)
    @SpringBootTest(
            classes = Application.class,
            properties = {NAME, DATABASE})
    class First extends RunsItsJob {}

    @Nested
    @Order(2)
    @SpringBootTest(
            classes = Application.class,
            properties = {NAME, DATABASE, "other=context"})
    class Second extends RunsItsJob {}

    @Nested
    @Order(3)
    @SpringBootTest(
            classes = Application.class,
            properties = {NAME, DATABASE})
    class FirstAgain extends RunsItsJob {}

    @Nested
    @Order(4)
    @AutoConfigureJobChecks
    @SpringBootTest(
            classes = Application.class,
            properties = {
                "spring.application.name=checked",
                "mails=@yearly",
                "spring.datasource.url=jdbc:h2:mem:kept-checked" + OPTIONS
            })
    class Checked {
        @Test
        void theCheckFindsTheJobAndItsFence(@Autowired JobChecks checks, @Autowired JdbcTemplate jdbc) {
            var report = checks.verify(
                    "mailer.send",
                    () -> jdbc.update("DELETE FROM mail"),
                    () -> assertThat(jdbc.queryForList("SELECT id FROM mail")).hasSize(1));

            assertThat(report.steps()).isPositive();
        }
    }
}
