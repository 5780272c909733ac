package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.JobRun;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.stereotype.Component;

/** Which methods and tasks become kept jobs, and how they are called, cancelled and refused. */
@ExtendWith(OutputCaptureExtension.class)
class ScheduledJobsTest extends ScheduledJobsFixture {
    @Test
    void aGuardedCallAtTheStartWaitsForTheElectionAndAFollowerRefusesIt() {
        ApplicationContext leader = start("", Invoices.class);
        assertThat(writes(leader, "first")).isTrue();

        // A follower with the leader's name cannot tell that another instance leads, and waits for its timeout.
        ApplicationContext follower = start("mandate.candidate=follower", Invoices.class);
        assertThat(writes(follower, "second")).isFalse();
    }

    static class WithoutScheduler implements SchedulingConfigurer {
        @Override
        public void configureTasks(ScheduledTaskRegistrar registrar) {
            registrar.setScheduler(null);
        }
    }

    @Test
    void aMethodStaysAJobIfAConfigurerRemovesTheScheduler() {
        ApplicationContext app = start("", Hidden.class, WithoutScheduler.class);

        awaitRuns(jobs(app), "hidden.run", 1);

        assertThat(app.getBean(Steps.class).done).contains("hidden.run true");
    }

    @Test
    void theTimeLimitInterruptsSpringsThread() {
        ApplicationContext app = start("mandate.jobs.time-limit=10ms", Pair.class);

        assertThat(awaitRuns(jobs(app), "pair.busy", 1).lastRun().map(JobRun::result))
                .contains(JobRun.Result.TIMED_OUT);
        assertThat(app.getBean(Steps.class).done).containsExactly("began", "interrupted");
    }

    @Component("hidden")
    static final class Hidden {
        @Autowired
        Steps steps;

        @Scheduled(initialDelay = 0)
        @Scheduled(fixedRate = 1)
        @LeaderOnly
        @SuppressWarnings("UnusedMethod")
        private void run() {
            steps.done.add(MDC.get("mandate.job") + " " + SessionGuard.isActive());
        }
    }

    @Test
    void eachScheduleOfAPrivateMethodIsAJob(CapturedOutput log) {
        ConfigurableApplicationContext app = start("", Hidden.class);
        awaitRuns(jobs(app), "hidden.run", 1);
        app.stop();
        app.start();
        awaitRuns(
                jobs(app),
                "hidden.run.2",
                jobs(app).status("hidden.run.2").join().runs() + 3);

        assertThat(app.getBean(Steps.class).done)
                .containsOnlyOnce("hidden.run true")
                .contains("hidden.run.2 true");
        assertThat(log).contains("job-period-too-short job=hidden.run.2");
    }

    @Component("listening")
    static class Listening {
        @Autowired
        Steps steps;

        @Scheduled(initialDelay = 0)
        @LeaderOnly
        void run() {
            steps.done.add("ran");
        }

        @EventListener(ContextRefreshedEvent.class)
        @SuppressWarnings("UnusedMethod")
        private void started() {
            steps.done.add("started");
        }
    }

    @Test
    void aPrivateListenerOfTheJobsBeanStillWorks() {
        Steps steps = start("", Listening.class).getBean(Steps.class);

        steps.await("ran");
        assertThat(steps.done).contains("started");
    }

    static class InCode implements SchedulingConfigurer {
        @Autowired
        LeaderTasks leader;

        @Autowired
        Steps steps;

        @Nullable
        ScheduledTaskRegistrar registrar;

        @Override
        public void configureTasks(ScheduledTaskRegistrar given) {
            registrar = given;
            given.addTriggerTask(task("first"), context -> context.lastCompletion() == null ? Instant.now() : null);
        }

        Runnable task(String step) {
            return leader.guarded(
                    step.equals("first") ? "first" : "again",
                    () -> steps.done.add(step + " " + SessionGuard.isActive()));
        }
    }

    @Test
    void aTaskInCodeIsAJobThatCanBeCancelledAndScheduledAgain() {
        ApplicationContext app = start("", InCode.class);
        InCode code = app.getBean(InCode.class);
        ScheduledTaskRegistrar registrar = Objects.requireNonNull(code.registrar);
        Function<String, ScheduledTask> schedule = step -> registrar.scheduleFixedDelayTask(
                new FixedDelayTask(code.task(step), Duration.ofMillis(100), Duration.ZERO));
        awaitRuns(jobs(app), "first", 1);

        ScheduledTask old = schedule.apply("old");
        code.steps.await("old true");
        assertThatThrownBy(() -> schedule.apply("second")).hasMessageContaining("give each its own");
        old.cancel(false);
        ScheduledTask replacement = schedule.apply("new");
        code.steps.await("new true");
        replacement.cancel();
        code.task("called").run();

        assertThat(code.steps.done).containsOnlyOnce("first true", "called true");
        assertThat(code.steps.done.lastIndexOf("old true")).isLessThan(code.steps.done.indexOf("new true"));
    }

    @Test
    void aOneTimeTaskSchedulesItsSuccessor() {
        InCode code = start("", InCode.class).getBean(InCode.class);

        chain(code, 1);

        code.steps.await("link 3");
        assertThat(code.steps.done).containsOnlyOnce("link 1", "link 2");
    }

    private static void chain(InCode code, int link) {
        Runnable task = code.leader.guarded("chain", () -> {
            code.steps.done.add("link " + link);
            if (link < 3) {
                chain(code, link + 1);
            }
        });
        Objects.requireNonNull(code.registrar).scheduleOneTimeTask(new OneTimeTask(task, Duration.ZERO));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCancellationInterruptsTheRunOnlyIfItSaysSo(boolean interrupts) {
        ApplicationContext app = start("mandate.drain-timeout=1ms", Pair.class, Drained.class);
        Steps steps = app.getBean(Steps.class);
        steps.await("began");
        steps.await("draining");

        app.getBean(ScheduledTaskHolder.class).getScheduledTasks().forEach(task -> task.cancel(interrupts));
        app.getBean(ApplicationCandidates.class).in("").schedules().forEach(LeaderSchedule::close);
        if (!interrupts) {
            steps.end.complete(true);
        }

        steps.await(interrupts ? "interrupted" : "ended");
    }

    static class Rewrapping implements SchedulingConfigurer {
        @Override
        public void configureTasks(ScheduledTaskRegistrar registrar) {
            registrar.setCronTasksList(registrar.getCronTaskList().stream()
                    .map(task -> new CronTask(task.getRunnable(), task.getExpression()))
                    .toList());
        }
    }

    @Test
    void aTaskThatAConfigurerHasReplacedIsLogged(CapturedOutput log) {
        start("", OnlyCron.class, Rewrapping.class);

        assertThat(log).contains("scheduled-method-is-no-job");
    }

    static class OwnParts implements SchedulingConfigurer {
        final SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
        final AtomicInteger decorated = new AtomicInteger();

        @Autowired
        LeaderTasks leader;

        @Autowired
        Steps steps;

        @Override
        public void configureTasks(ScheduledTaskRegistrar registrar) {
            scheduler.setTaskDecorator(task -> decorated.incrementAndGet() == 1 ? () -> {} : task);
            registrar.setTaskScheduler(scheduler);
            registrar.addTriggerTask(leader.guarded("own", () -> steps.done.add("ran")), new CronTrigger("@yearly") {
                @Override
                public @Nullable Instant nextExecution(TriggerContext context) {
                    return context.lastCompletion() == null ? Instant.now() : null;
                }
            });
        }
    }

    @Test
    void aSubclassOfATriggerCountsAndARunThatADecoratorDropsIsSubmittedAgain() {
        ApplicationContext app = start("", OwnParts.class);

        awaitRuns(jobs(app), "own", 1);
        app.getBean(OwnParts.class).scheduler.close();

        assertThat(app.getBean(Steps.class).done).containsExactly("ran");
    }

    @Test
    void aJobEndsWithItsBeanThoughThatHasAProxy() {
        ConfigurableApplicationContext app = start("", Pair.class);
        app.getBean(Steps.class).end.complete(true);
        assertThat(app.getBean(ApplicationCandidates.class).in("").schedules()).hasSize(2);

        ((DefaultListableBeanFactory) app.getBeanFactory()).destroySingleton("pair");
        app.getBean(Pair.class);

        assertThat(app.getBean(ScheduledTaskHolder.class).getScheduledTasks()).hasSize(2);
        eventually(
                "the new bean has the jobs",
                () -> app.getBean(ApplicationCandidates.class).in("").schedules().stream()
                        .map(LeaderSchedule::name)
                        .sorted()
                        .toList()
                        .equals(List.of("pair.asked", "pair.busy")));
    }

    @Test
    void theProcessorEndsTheJobsOfAnInjectedBean() {
        ApplicationContext app = start("", Pair.class);
        app.getBean(Steps.class).end.complete(true);

        app.getBean(ScheduledAnnotationBeanPostProcessor.class)
                .postProcessBeforeDestruction(app.getBean(Pair.class), "pair");

        assertThat(app.getBean(ApplicationCandidates.class).in("").schedules()).isEmpty();
    }

    @Test
    void aStandInForAJobOrItsSchedulerDoesNotStopTheStart() {
        TaskScheduler mock = ProxyFactory.getProxy(TaskScheduler.class, (MethodInterceptor) call -> null);
        Instances.runner()
                .withBean(LeaseStore.class, instances.store::connect)
                .withUserConfiguration(JobsAsTheyAreTest.Database.class, Steps.class, OnlyCron.class)
                .withInitializer(context -> {
                    context.getBeanFactory().registerSingleton("pair", new Pair());
                    context.getBeanFactory().registerSingleton("taskScheduler", mock);
                })
                .run(app -> assertThat(app).hasNotFailed());
    }

    @EnableScheduling
    static class OnlyCron {
        @Scheduled(cron = "@daily")
        @LeaderOnly
        void run() {}
    }

    @Test
    void anApplicationWithoutAJobKeepsSpringsBeans() {
        ApplicationContext app = start("");

        assertThat(app.getBean(ScheduledAnnotationBeanPostProcessor.class))
                .isExactlyInstanceOf(ScheduledAnnotationBeanPostProcessor.class);
        assertThat(app.getBean(DataSource.class)).isExactlyInstanceOf(HikariDataSource.class);
    }

    static class Superclass {}

    static class Subclass extends Superclass {
        @Scheduled(cron = "@daily")
        @LeaderOnly
        void work() {}
    }

    static class BehindSuperclass {
        @Bean
        Superclass job() {
            return new Subclass();
        }
    }

    @Test
    void aJobThatCouldNotBeGuardedStopsTheStart() {
        assertThatThrownBy(() -> start("", BehindSuperclass.class)).hasMessageContaining("@Bean method");
    }

    static class WithoutGuard {
        @Autowired
        Steps steps;

        @Scheduled(initialDelay = 0)
        @LeaderOnly(name = "plain", guarded = false)
        void run() {
            steps.done.add("guarded " + SessionGuard.isActive());
        }
    }

    @Test
    void aJobWithoutTheGuardIsStillAJobAndLeavesTheDataSourceAlone() {
        ApplicationContext app = start("", WithoutGuard.class);

        awaitRuns(jobs(app), "plain", 1);
        assertThat(app.getBean(Steps.class).done).containsExactly("guarded false");
        assertThat(app.getBean(DataSource.class)).isExactlyInstanceOf(HikariDataSource.class);
    }

    @Test
    void aJobRunsInAnApplicationWithoutADatabase() {
        ApplicationContext app = instances.start("", Scheduling.class, Steps.class, Pair.class);

        eventually("a job has run", () -> !app.getBean(Steps.class).done.isEmpty());
    }
}
