package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.stereotype.Component;

/** An application with {@code @LeaderOnly} behaves as without it in all that is not its job. */
@ExtendWith(OutputCaptureExtension.class)
class AddedLineTest extends ScheduledJobsFixture {
    @Component("tick")
    static class Tick implements Ticking {
        @Autowired
        Steps steps;

        @Override
        @Scheduled(initialDelay = 0)
        @LeaderOnly
        public void tick() {
            steps.done.add("tick " + SessionGuard.isActive());
        }
    }

    interface Ticking {
        void tick();
    }

    static class BehindInterface {
        @Bean
        Ticking tick() {
            return new Tick();
        }
    }

    @Test
    void aJobBehindAnInterfaceRunsUnderTheGuard() {
        ApplicationContext app = start("", BehindInterface.class);

        app.getBean(Steps.class).await("tick true");
        assertThat(app.getBean(DataSource.class)).isInstanceOf(WatchedDataSource.class);
    }

    static class LongNames {
        private static final String PACKAGE = "com.example.insurance.claims.infrastructure.scheduling.offers.";

        @Bean("east." + PACKAGE + PACKAGE)
        Tick east() {
            return new Tick();
        }

        @Bean("west." + PACKAGE + PACKAGE)
        Tick west() {
            return new Tick();
        }
    }

    @Test
    void longNamesAreShortenedAndStayDistinct() {
        ApplicationContext app = start("", LongNames.class);

        eventually("both run", () -> app.getBean(Steps.class).done.size() == 2);
        assertThat(jobs(app).list().join())
                .extracting(JobStatus::name)
                .hasSize(2)
                .allMatch(name -> name.matches("\\p{XDigit}{8}-.{95}\\.tick"));
    }

    @EnableAsync
    static class Overlapping {
        @Async
        @Scheduled(fixedDelay = 1_000)
        @LeaderOnly
        void bill() {}
    }

    @Test
    void anAsynchronousJobIsRefused() {
        assertThatThrownBy(() -> start("", Overlapping.class))
                .hasMessageContainingAll("Overlapping.bill", "Remove @Async");
    }

    static class Named {
        @Scheduled(cron = "@daily")
        @Scheduled(cron = "@hourly")
        @LeaderOnly(name = "${job}")
        void bill() {}
    }

    static class NamedCall {
        @LeaderOnly(name = "billing")
        void bill() {}
    }

    @Test
    void onlyAJobHasAName() {
        Jobs jobs = jobs(start("job=billing", Named.class));

        eventually(
                "both are listed",
                () -> jobs.list().join().stream().map(JobStatus::name).toList(),
                List.of("billing", "billing.2")::equals);
        assertThatThrownBy(() -> start("", NamedCall.class))
                .hasMessageContainingAll("NamedCall.bill", "Remove the name");
    }

    @Scope("prototype")
    static class Mailbox {
        @Scheduled(cron = "@daily")
        @LeaderOnly
        void fetch() {}
    }

    @Test
    void aBeanWithSeveralObjectsIsRefused() {
        assertThatThrownBy(() -> start("", Mailbox.class))
                .hasMessageContainingAll("'prototype'", "Mailbox.fetch", "LeaderTasks");
        ApplicationContext app = start("", Tick.class);
        assertThatThrownBy(() -> app.getAutowireCapableBeanFactory().createBean(Mailbox.class))
                .hasMessageContaining("without a bean's name");
    }

    abstract static class Importer {
        private final List<String> sources = new ArrayList<>(List.of("east", "west"));

        private final int days = Integer.getInteger("retention", 30);

        public final String describe() {
            return sources + " for " + days;
        }
    }

    static class Constant extends Importer {
        private int runs;

        @Scheduled(cron = "@daily")
        @LeaderOnly
        void load() {
            runs++;
        }

        int runs() {
            return runs;
        }
    }

    static class Counting {
        private int runs;

        @Scheduled(cron = "@daily")
        @LeaderOnly
        void load() {
            runs++;
        }

        public final int runs() {
            return runs;
        }
    }

    @Test
    void aFinalMethodSeesTheBeansFieldsOrIsRefused() {
        assertThat(start("", Constant.class).getBean(Constant.class).describe()).isEqualTo("[east, west] for 30");
        assertThatThrownBy(() -> start("", Counting.class)).hasMessageContainingAll("Counting.runs", "'runs'");
    }

    static class InCycle extends Constant {
        @Autowired
        InCycle self;
    }

    @Test
    void aFinalMethodSeesTheFieldsOfABeanInACycle() {
        assertThat(start("spring.main.allow-circular-references=true", InCycle.class)
                        .getBean(InCycle.class)
                        .describe())
                .isEqualTo("[east, west] for 30");
    }

    interface Purges {
        @WithLock(name = "purge")
        default String purge() {
            return "purged";
        }
    }

    static class Repositories {
        @Bean
        Purges purges() {
            return (Purges) new ProxyFactory(new Purges() {}).getProxy();
        }
    }

    @Test
    void aBeanThatIsAProxyOfItsInterfacesAlreadyStarts() {
        assertThat(start("", Repositories.class).getBean(Purges.class).purge()).isEqualTo("purged");
    }

    static class Buffer extends Constant {
        public final synchronized void add() {}
    }

    static class Injected extends Tick {
        @Value("${retention:30}")
        int days;

        public final int days() {
            return days;
        }
    }

    @Test
    void aFinalMethodThatLocksOrSeesAnInjectedFieldIsRefused() {
        assertThatThrownBy(() -> start("", Buffer.class)).hasMessageContainingAll("Buffer.add", "monitor");
        assertThatThrownBy(() -> start("", Injected.class)).hasMessageContainingAll("Injected.days", "'days'");
    }

    @SuppressWarnings({"deprecation", "removal"})
    static class Dao extends org.springframework.jdbc.core.support.JdbcDaoSupport {
        Dao(DataSource dataSource) {
            setDataSource(dataSource);
        }

        @Scheduled(cron = "@daily")
        @LeaderOnly
        void purge() {}
    }

    @Test
    void theFinalGettersOfSpringsBaseClassesWork() {
        assertThat(start("", Dao.class).getBean(Dao.class).getJdbcTemplate()).isNotNull();
    }

    @Test
    void aSchedulerDropsCancelledTasks() {
        ThreadPoolTaskScheduler scheduler = start("", Tick.class).getBean(ThreadPoolTaskScheduler.class);
        scheduler.setRemoveOnCancelPolicy(true);
        ScheduledFuture<?> timeout = scheduler.schedule(() -> {}, Instant.now().plus(Duration.ofDays(1)));
        assertThat(scheduler.getScheduledThreadPoolExecutor().getQueue()).contains((Runnable) timeout);

        timeout.cancel(false);

        assertThat(scheduler.getScheduledThreadPoolExecutor().getQueue()).doesNotContain((Runnable) timeout);
    }

    @Component("submitting")
    static class Submitting {
        @Autowired
        Steps steps;

        @Autowired
        ThreadPoolTaskScheduler scheduler;

        @Scheduled(initialDelay = 0)
        @LeaderOnly
        void run() {
            Runnable task = () -> steps.done.add("guarded " + SessionGuard.isActive());
            scheduler.execute(task);
            var _ = scheduler.submit(task);
            var _ = scheduler.submit(Executors.callable(task));
            var _ = scheduler.submitCompletable(task);
            var _ = scheduler.schedule(task, Instant.now().plusMillis(10));
        }
    }

    @Test
    void aJobsOwnTasksKeepTheGuardOnAnUndecoratedScheduler() {
        Steps steps = start("", Submitting.class).getBean(Steps.class);

        assertThat(eventually("all have run", () -> steps.done, all -> all.size() == 5))
                .containsOnly("guarded true");
    }

    /** Has a class of its own, because Spring warns once for each class. */
    @SuppressWarnings("serial")
    static class Virtual extends SimpleAsyncTaskScheduler {}

    @Test
    void aSchedulersProxyCausesNoWarning(CapturedOutput log) {
        start("", Tick.class, Virtual.class);

        assertThat(log).doesNotContain("CGLIB");
    }

    /** Notes what a tracing agent would see of each task, and on which threads tasks are submitted. */
    @EnableScheduling
    static class InTokyo {
        final List<Runnable> tasks = new CopyOnWriteArrayList<>();
        final List<Thread> submitters = new CopyOnWriteArrayList<>();

        @Bean
        @SuppressWarnings("serial")
        ThreadPoolTaskScheduler taskScheduler() {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler() {
                @Override
                public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
                    tasks.add(task);
                    submitters.add(Thread.currentThread());
                    return super.schedule(task, trigger);
                }
            };
            scheduler.setClock(Clock.system(ZoneId.of("Asia/Tokyo")));
            return scheduler;
        }
    }

    private ApplicationContext inTokyo(Class<?> job) {
        return instances.start("", JobsAsTheyAreTest.Database.class, InTokyo.class, Steps.class, job);
    }

    static class AtThree implements SchedulingConfigurer {
        @Autowired
        LeaderTasks leader;

        @Override
        public void configureTasks(ScheduledTaskRegistrar registrar) {
            registrar.addCronTask(leader.guarded("cron", () -> {}), "0 0 3 * * *");
            registrar.addTriggerTask(
                    leader.guarded("own", () -> {}), context -> new CronTrigger("0 0 3 * * *").nextExecution(context));
        }
    }

    @Test
    void aJobHasTheZoneOfItsSchedulersClock() {
        Jobs jobs = jobs(inTokyo(AtThree.class));

        for (String job : List.of("cron", "own")) {
            awaitRuns(jobs, job, 0);
            eventually(
                    job + " is due at three in Tokyo",
                    () -> jobs.status(job).join().nextSlot(),
                    slot -> slot.filter(time -> time.toString().endsWith("T18:00:00Z"))
                            .isPresent());
        }
    }

    @Test
    void theSchedulerSeesTheJobsMethodAndTheRunWaitsOnAVirtualThread() {
        ApplicationContext app = inTokyo(Tick.class);
        app.getBean(Steps.class).await("tick true");

        assertThat(app.getBean(InTokyo.class).tasks.getLast())
                .isInstanceOfSatisfying(
                        ScheduledMethodRunnable.class,
                        task -> assertThat(task.getMethod().getName()).isEqualTo("tick"));
        assertThat(app.getBean(InTokyo.class).submitters.getLast().isVirtual()).isTrue();
    }

    @Component("export")
    static class Export {
        @Scheduled(initialDelay = 0)
        @LeaderOnly
        void run() throws IOException {
            throw new IOException("the share is not mounted");
        }
    }

    @Test
    void theHistoryNamesACheckedException() {
        assertThat(awaitRuns(jobs(start("", Export.class)), "export.run", 1)
                        .lastRun()
                        .map(JobRun::failure))
                .contains("java.io.IOException: the share is not mounted");
    }
}
