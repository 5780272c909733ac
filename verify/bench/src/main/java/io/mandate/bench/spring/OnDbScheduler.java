package io.mandate.bench.spring;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.task.helper.RecurringTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.Schedules;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/** The scheduler of a {@link Shop} with db-scheduler. It polls more often than by default if jobs are due often. */
class OnDbScheduler {
    @Bean(initMethod = "start", destroyMethod = "stop")
    static Scheduler scheduler(
            DataSource pool,
            Body body,
            Work work,
            @Value("${shop.cron}") String cron,
            @Value("${shop.jobs}") int jobs) {
        List<RecurringTask<Void>> tasks = jobs == 0
                ? List.of(Tasks.recurring("job", Schedules.fixedDelay(Duration.ofMillis(1)))
                        .execute((_, _) -> work.serve("job")))
                : IntStream.range(0, jobs)
                        .mapToObj(job -> Tasks.recurring("job" + job, Schedules.cron(cron))
                                .execute((_, _) -> body.run()))
                        .toList();
        SchedulerBuilder builder =
                Scheduler.create(new TransactionAwareDataSourceProxy(pool)).startTasks(tasks);
        if (!cron.equals(Instance.NIGHTLY)) {
            builder.pollingInterval(Duration.ofSeconds(1));
        } else if (jobs == 0) {
            builder.pollingInterval(Duration.ofMillis(100));
        }
        return builder.build();
    }
}
