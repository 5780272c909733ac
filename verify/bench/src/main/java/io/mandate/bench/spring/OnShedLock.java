package io.mandate.bench.spring;

import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** The beans of a {@link Shop} with ShedLock, whose lock is taken before the transaction. */
@EnableSchedulerLock(defaultLockAtMostFor = "10m", order = 0)
class OnShedLock {
    @Bean
    static LockProvider lockProvider(JdbcTemplate jdbc) {
        return new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(jdbc)
                .usingDbTime()
                .build());
    }

    static class Workers {
        private final Work work;

        Workers(Work work) {
            this.work = work;
        }

        @Scheduled(fixedDelay = 100)
        @SchedulerLock(name = "job")
        public void job() {
            work.serve("job");
        }
    }

    static class Service implements Calls {
        private final Work work;

        Service(Work work) {
            this.work = work;
        }

        @Override
        @SchedulerLock(name = "stock-#{#p0}")
        @Transactional
        public void locked(long key, int updates) {
            IntStream.range(0, updates).forEach(work::update);
        }

        @Override
        @SchedulerLock(name = "call")
        @Transactional
        public void onOneInstance(int updates) {
            IntStream.range(0, updates).forEach(work::update);
        }
    }
}
