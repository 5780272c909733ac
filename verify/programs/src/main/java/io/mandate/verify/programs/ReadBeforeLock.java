package io.mandate.verify.programs;

import java.util.concurrent.CompletableFuture;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** An order reads another table, and calls a locked service after a second order has passed it. */
@EnableAutoConfiguration
class ReadBeforeLock {
    public static void main(String[] args) {
        try (ConfigurableApplicationContext context =
                Applications.shop(args[0], ReadBeforeLock.class, Stock.class).run()) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            Stock stock = context.getBean(Stock.class);
            jdbc.execute("CREATE TABLE price (cents int)");
            stock.take(1);
            try {
                context.getBean(TransactionTemplate.class).executeWithoutResult(order -> {
                    jdbc.queryForList("SELECT cents FROM price");
                    CompletableFuture.runAsync(() -> stock.take(1)).join();
                    stock.take(1);
                });
            } catch (ConcurrencyFailureException conflict) {
                System.out.println("the order has failed as a conflict");
            }
            System.out.println("taken: " + jdbc.queryForObject("SELECT taken FROM stock", int.class));
        }
    }
}
