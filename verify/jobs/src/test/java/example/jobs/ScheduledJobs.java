package example.jobs;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.mandate.spring.boot.CurrentTerm;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.LeadershipGainedEvent;
import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import java.io.File;
import java.time.Duration;
import org.slf4j.MDC;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;

/** A process with kept jobs. Each run commits a row when it begins, and another one in its transaction. */
@EnableScheduling
@Import(ScheduledJobs.Added.class)
@ImportAutoConfiguration({
    AopAutoConfiguration.class,
    DataSourceAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class,
    JdbcTemplateAutoConfiguration.class,
    MandateAutoConfiguration.class,
    TaskSchedulingAutoConfiguration.class,
    TransactionAutoConfiguration.class
})
public class ScheduledJobs {
    static final String EACH_SECOND = "* * * * * *";
    static final int RATE_MILLIS = 700;
    static final int DELAY_MILLIS = 600;

    @Autowired
    JdbcTemplate jdbc;

    @Autowired
    TransactionTemplate transactions;

    @Value("${mandate.candidate}")
    String instance;

    /** The next run of a job takes the file with its name from here, and lasts until the test deletes it. */
    @Value("${holds}")
    String holds;

    @Scheduled(cron = EACH_SECOND)
    @LeaderOnly
    void bill() {
        work("bill");
    }

    @Scheduled(cron = EACH_SECOND)
    @LeaderOnly
    void remind() {
        work("remind");
    }

    @Scheduled(fixedRate = RATE_MILLIS)
    @LeaderOnly
    void rate() {
        work("rate");
    }

    @Scheduled(fixedDelay = DELAY_MILLIS)
    @LeaderOnly
    void delay() {
        work("delay");
    }

    @EventListener
    void gained(LeadershipGainedEvent event) {
        System.out.println("term " + event.term().token() + " began " + System.currentTimeMillis());
    }

    void work(String job) {
        insert(job, false);
        transactions.executeWithoutResult(transaction -> {
            insert(job, true);
            File held = new File(holds, "held");
            if (new File(holds, job).renameTo(held)) {
                holdsWithin(Duration.ofMinutes(5), () -> !held.exists());
            }
        });
    }

    private void insert(String job, boolean isDone) {
        jdbc.update(
                "INSERT INTO run VALUES (?, ?::timestamptz, ?, ?, ?)",
                job,
                MDC.get("mandate.slot"),
                instance,
                CurrentTerm.get().token(),
                isDone);
    }

    /** The job that some versions have. Its rows name the version, because it owes no slots between two of them. */
    @ConditionalOnProperty("added")
    static class Added {
        @Autowired
        ScheduledJobs jobs;

        @Value("${added}")
        String version;

        @Scheduled(cron = EACH_SECOND)
        @LeaderOnly
        void report() {
            jobs.work(version);
        }
    }

    public static void main(String[] arguments) {
        SpringApplication.run(ScheduledJobs.class, arguments);
        System.out.println("has started");
    }
}
