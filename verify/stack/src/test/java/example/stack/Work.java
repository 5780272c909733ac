package example.stack;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.MDC;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** What each job does: it notes its run, and handles the purchases that it has not handled yet. */
@Component
class Work {
    private final Purchases purchases;
    private final JdbcTemplate jdbc;
    private final Path holds;

    Work(Purchases purchases, JdbcTemplate jdbc, @Value("${holds}") Path holds) {
        this.purchases = purchases;
        this.jdbc = jdbc;
        this.holds = holds;
    }

    boolean isOpen(String job) {
        return !purchases.openFor(job).isEmpty();
    }

    @Transactional
    void handle(String job) {
        if (MDC.get("mandate.job") != null) {
            jdbc.update("INSERT INTO run VALUES (?, ?)", MDC.get("mandate.job"), MDC.get("mandate.slot"));
        }
        for (Purchase purchase : purchases.openFor(job)) {
            holdIfAsked(job);
            jdbc.update("INSERT INTO done VALUES (?, ?)", job, purchase.id);
        }
    }

    /** Waits between the read and the write, if a file has the job's name. */
    private void holdIfAsked(String job) {
        Path held = holds.resolve("held");
        if (holds.resolve(job).toFile().renameTo(held.toFile())) {
            while (Files.exists(held)) {
                LockSupport.parkNanos(10_000_000);
            }
        }
    }
}
