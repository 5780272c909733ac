package io.mandate.verify.programs;

import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.LeadershipGainedEvent;
import io.mandate.spring.boot.LeadershipLostEvent;
import jakarta.annotation.PreDestroy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import reactor.core.publisher.Mono;

/** An application without a web server runs a job, uses its whole pool, and stops at SIGTERM. */
@EnableAutoConfiguration
class SpringService {
    private static final int POOL_SIZE_DEFAULT = 10;
    private static final CountDownLatch RAN = new CountDownLatch(1);
    private static final CountDownLatch GAINED = new CountDownLatch(1);

    public static void main(String[] args) throws Exception {
        ApplicationContext context =
                Applications.shop(args[0], SpringService.class, Work.class).run();
        GAINED.await();
        RAN.await();
        System.out.println("the job has run");

        Mono<String> result = context.getBean(Work.class).reactive();
        System.out.println("the reactive method has returned");
        System.out.println(result.block());

        usePool(context.getBean(DataSource.class));
        Programs.endOfMain();
    }

    private static void usePool(DataSource pool) throws SQLException {
        List<Connection> held = new ArrayList<>();
        while (held.size() < POOL_SIZE_DEFAULT) {
            held.add(pool.getConnection());
        }
        System.out.println("the application has its whole pool");
        int sessions = new JdbcTemplate(new SingleConnectionDataSource(held.get(0), true))
                .queryForList("SELECT pid FROM pg_stat_activity WHERE usename = current_user")
                .size();
        System.out.println("connections beside the pool: " + (sessions > held.size() ? "some" : "none"));
        for (Connection connection : held) {
            connection.close();
        }
    }

    static class Work {
        @LeaderScheduled(fixedRate = "1s")
        public void job() {
            RAN.countDown();
        }

        @LeaderOnly
        public Mono<String> reactive() {
            System.out.println("the reactive method runs");
            return Mono.just("its result has arrived");
        }

        @EventListener(LeadershipGainedEvent.class)
        public void gained() {
            GAINED.countDown();
        }

        @EventListener(LeadershipLostEvent.class)
        public void lost() {
            System.out.println("leadership is lost");
        }

        @PreDestroy
        public void destroy() {
            System.out.println("the bean is destroyed");
        }
    }
}
