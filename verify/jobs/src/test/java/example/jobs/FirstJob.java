package example.jobs;

import io.mandate.spring.boot.GuardedJob;
import java.time.Instant;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;

/** An application like that of the Spring tutorial. Its job writes through JDBC and JPA. */
@EnableAutoConfiguration
public class FirstJob {
    @Autowired
    Invoices invoices;

    @Autowired
    JdbcTemplate jdbc;

    @GuardedJob(name = "bill", cron = "*/5 * * * * *")
    void bill(Instant slot) {
        invoices.saveAndFlush(Invoice.to(0));
        jdbc.update("UPDATE invoice SET customer = customer + 1");
        System.out.println("has billed");
    }

    public static void main(String[] arguments) {
        SpringApplication.run(FirstJob.class, arguments);
        System.out.println("has started");
    }
}
