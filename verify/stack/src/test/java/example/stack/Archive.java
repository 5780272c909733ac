package example.stack;

import io.mandate.spring.boot.LeaderOnly;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.scheduling.annotation.Scheduled;

/** The README's first job, on a bean with properties of its own. Without Mandate, the JVM ignores the added line. */
@ConfigurationProperties("archive")
public class Archive {
    private final Work work;

    private volatile int days;

    Archive(Work work) {
        this.work = work;
    }

    public void setDays(int days) {
        this.days = days;
    }

    public int getDays() {
        return days;
    }

    @Scheduled(cron = "* * * * * *")
    @LeaderOnly(guarded = true)
    public void run() {
        work.handle("archive");
    }
}
