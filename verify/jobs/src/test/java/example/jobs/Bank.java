package example.jobs;

import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.WithLock;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/**
 * A process that makes transfers without a pause. They have no guard and write the balances that they have computed, so
 * two holders of a lock would change the bank's total.
 */
@EnableAutoConfiguration(exclude = {HibernateJpaAutoConfiguration.class, DataJpaRepositoriesAutoConfiguration.class})
class Bank {
    static final int BRANCHES = 4;
    static final int ACCOUNTS = 3;

    private final JdbcTemplate jdbc;

    Bank(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @WithLock(name = "branch", key = "#p0")
    @Transactional
    public void transfer(int branch, long calledNanos) {
        long waitedMillis = (System.nanoTime() - calledNanos) / 1_000_000;
        List<Long> balances =
                jdbc.queryForList("SELECT balance FROM account WHERE branch = ? ORDER BY id", Long.class, branch);
        int from = ThreadLocalRandom.current().nextInt(ACCOUNTS);
        int to = (from + 1) % ACCOUNTS;
        long amount = ThreadLocalRandom.current().nextLong(1, 1_000);
        String update = "UPDATE account SET balance = ? WHERE branch = ? AND id = ?";
        jdbc.update(update, balances.get(from) - amount, branch, from);
        jdbc.update(update, balances.get(to) + amount, branch, to);
        jdbc.update("INSERT INTO transfer VALUES (?, ?)", System.currentTimeMillis(), waitedMillis);
    }

    @LeaderScheduled(fixedRate = "1s")
    public void tick(Instant slot) {
        jdbc.update("INSERT INTO tick VALUES (?)", slot.getEpochSecond());
    }

    /** Serves until its standard input has a byte. */
    public static void main(String[] arguments) throws IOException {
        try (ConfigurableApplicationContext context = SpringApplication.run(Bank.class, arguments)) {
            Bank bank = context.getBean(Bank.class);
            System.out.println("the bank serves");
            while (System.in.available() == 0) {
                try {
                    bank.transfer(ThreadLocalRandom.current().nextInt(BRANCHES), System.nanoTime());
                } catch (RuntimeException failure) {
                    System.out.println("a call has failed: " + failure);
                }
            }
        }
    }
}
