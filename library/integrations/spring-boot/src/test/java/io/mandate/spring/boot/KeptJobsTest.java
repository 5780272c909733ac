package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.Instances.Journal;
import io.mandate.testkit.PausableStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** What a {@code @Scheduled} method with {@code @LeaderOnly(guarded = true)} has beyond Spring's own behaviour. */
@Tag("integration")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class KeptJobsTest {
    @AutoClose
    private final Instances instances = new Instances();

    @EnableScheduling
    static class Scheduling {
        @Bean
        ThreadPoolTaskScheduler taskScheduler() {
            return new ThreadPoolTaskScheduler();
        }

        @Bean
        SimpleAsyncTaskExecutor taskExecutor() {
            return new SimpleAsyncTaskExecutor();
        }
    }

    /** Gives the jobs a place for their state, which a proxy would not show. */
    static class Steps implements Runnable {
        final List<String> done = new CopyOnWriteArrayList<>();
        final CompletableFuture<Boolean> end = new CompletableFuture<>();

        @Override
        public void run() {
            done.add("began");
            try {
                end.get();
                done.add("ended");
            } catch (InterruptedException | ExecutionException interrupted) {
                done.add("interrupted");
            }
        }

        void await(String step) {
            eventually(step, () -> done, all -> all.contains(step));
        }
    }

    private ConfigurableApplicationContext start(String properties, Class<?>... jobs) {
        return instances.start(
                properties,
                Stream.concat(
                                Stream.of(JobsAsTheyAreTest.Database.class, Scheduling.class, Steps.class),
                                Stream.of(jobs))
                        .toArray(Class<?>[]::new));
    }

    private static Jobs jobs(ApplicationContext app) {
        return app.getBean(ApplicationCandidates.class)
                .in("")
                .election()
                .orElseThrow()
                .jobs();
    }

    private static JobStatus awaitRuns(Jobs jobs, String job, long runs) {
        eventually(
                job + " exists",
                () -> jobs.list().join().stream().anyMatch(each -> each.name().equals(job)));
        return eventually(job + " has run", () -> jobs.status(job).join(), status -> status.runs() >= runs);
    }

    private static void loseTerm(ApplicationContext app) {
        app.getBean(PausableStore.class).pause();
        eventually("the term ends", () -> Journal.of(app).stream().anyMatch(line -> line.startsWith("lost")));
    }

    private static void loseTermAndLeadAgain(ApplicationContext app) {
        loseTerm(app);
        Journal.of(app).clear();
        app.getBean(PausableStore.class).resume();
        Journal.await(app, "gained shop");
    }

    @Component("invoices")
    static class Invoices {
        @Autowired
        JdbcTemplate jdbc;

        @LeaderOnly(guarded = true)
        public boolean issue(String name) {
            jdbc.update("INSERT INTO invoice VALUES (?)", name);
            return SessionGuard.isActive();
        }
    }

    @Component("nightly")
    static class Nightly {
        @Autowired
        Steps steps;

        @Autowired
        Invoices invoices;

        @Autowired
        TransactionTemplate transactions;

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        @LeaderOnly(guarded = true)
        void run() {
            transactions.executeWithoutResult(open -> {
                invoices.issue("before");
                steps.run();
            });
            invoices.issue("after");
        }

        @Bean
        static TransactionTemplate template(PlatformTransactionManager manager) {
            return new TransactionTemplate(manager);
        }
    }

    @Test
    void aRunAndItsTransactionOutlastTheTermOfTheOnlyInstance() {
        ApplicationContext app = start("mandate.ttl=1s", Invoices.class, Nightly.class);
        Steps steps = app.getBean(Steps.class);
        steps.await("began");

        loseTermAndLeadAgain(app);
        eventually("the next term writes", () -> writes(app, "next term"));
        steps.end.complete(true);

        assertThat(awaitRuns(jobs(app), "nightly.run", 1).failures()).isZero();
        assertThat(steps.done).containsExactly("began", "ended");
        assertThat(app.getBean(JdbcTemplate.class).queryForList("SELECT name FROM invoice", String.class))
                .containsExactlyInAnyOrder("before", "next term", "after");
    }

    private static boolean writes(ApplicationContext app, String name) {
        try {
            return app.getBean(Invoices.class).issue(name);
        } catch (NotLeaderException between) {
            return false;
        }
    }

    @Test
    void aGuardedCallAtTheStartWaitsForTheElectionAndAFollowerRefusesIt() {
        ApplicationContext leader = start("", Invoices.class);
        assertThat(writes(leader, "first")).isTrue();

        assertThat(writes(start("", Invoices.class), "second")).isFalse();
    }

    @Component("pair")
    static class Pair {
        @Autowired
        Steps steps;

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        @LeaderOnly(guarded = true)
        void busy() {
            steps.run();
        }

        @Scheduled(cron = "0 0 0 31 2 *")
        @LeaderOnly(guarded = true)
        void asked() {
            steps.done.add("asked");
        }
    }

    /** Shows when the drain timeout has passed. */
    @Component("drained")
    static class Drained {
        @Autowired
        Steps steps;

        @LeaderScheduled(fixedDelay = "1d", initialDelay = "0s")
        void run() {
            steps.done.add("draining");
            assertThatThrownBy(new CompletableFuture<>()::get).isInstanceOf(InterruptedException.class);
            steps.done.add("drained");
        }
    }

    @Test
    void aShutdownWaitsForARunBeyondTheDrainTimeoutAndLeavesAWaitingOneToTheSuccessor() {
        ConfigurableApplicationContext old = start("mandate.drain-timeout=2s", Pair.class, Drained.class);
        Steps steps = old.getBean(Steps.class);
        steps.await("began");
        steps.await("draining");
        ApplicationContext next = start("", Pair.class);
        Jobs jobs = jobs(next);
        awaitRuns(jobs, "pair.asked", 0);
        jobs.runNow("pair.asked").join();
        eventually(
                "it waits for the thread",
                () -> jobs.unfinished("pair.asked").join().waitsForConnection());

        CompletableFuture<Void> closed = CompletableFuture.runAsync(old::close);
        steps.await("drained");
        eventually(
                "it is withdrawn",
                () -> jobs.status("pair.asked").join().running().isEmpty());
        assertThat(Journal.of(next)).isEmpty();
        steps.end.complete(true);
        closed.join();

        next.getBean(Steps.class).await("asked");
        assertThat(steps.done).containsExactlyInAnyOrder("began", "draining", "drained", "ended");
        assertThat(awaitRuns(jobs, "pair.busy", 1).failures()).isZero();
        assertThat(next.getBean(Steps.class).done).containsExactly("asked");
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
        @LeaderOnly(guarded = true)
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

    @Component("newsletter")
    static class Newsletter {
        @Autowired
        Steps steps;

        @Autowired
        Mailer mailer;

        @Scheduled(initialDelay = 0)
        @LeaderOnly(guarded = true)
        void run() {
            steps.run();
            mailer.sendLater().join();
        }
    }

    @Test
    void anAsynchronousCallOfARunGoesOnWithoutATerm() {
        ApplicationContext app = start("mandate.ttl=1s", Newsletter.class, Mailer.class);
        Steps steps = app.getBean(Steps.class);
        steps.await("began");
        loseTerm(app);

        steps.end.complete(true);

        steps.await("sent");
        app.getBean(PausableStore.class).resume();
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

    @Component("streams")
    static class Streams {
        @Autowired
        Steps steps;

        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        @LeaderOnly(guarded = true)
        Mono<Void> run() {
            steps.done.add("began");
            return Mono.fromFuture(steps.end, true).then(Mono.error(new IllegalStateException("the feed is empty")));
        }

        @Async
        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        @LeaderOnly(guarded = true)
        void later() {
            steps.done.add("later " + SessionGuard.isActive());
        }
    }

    @Test
    void aReactiveRunLastsUntilItsStreamEndsAndAnAsynchronousOneIsGuarded() {
        ApplicationContext app = start("mandate.ttl=1s", Streams.class);
        Steps steps = app.getBean(Steps.class);
        steps.await("began");
        steps.await("later true");

        loseTermAndLeadAgain(app);
        steps.end.complete(true);

        assertThat(awaitRuns(jobs(app), "streams.run", 1)
                        .lastRun()
                        .orElseThrow()
                        .failure())
                .contains("the feed is empty");
    }

    @Component("starter")
    static class Starter {
        @Autowired
        Worker worker;

        @Scheduled(initialDelay = 0)
        @LeaderOnly(guarded = true)
        void run() {
            worker.work();
        }
    }

    static class Worker {
        @Autowired
        Steps steps;

        @Autowired
        Mailer mailer;

        @Async
        void work() {
            steps.run();
            mailer.send();
            steps.done.add("returned");
        }
    }

    static class Mailer {
        @Autowired
        Steps steps;

        @LeaderOnly
        void send() {
            steps.done.add("sent");
        }

        @Async
        @LeaderOnly
        CompletableFuture<Boolean> sendLater() {
            return CompletableFuture.completedFuture(steps.done.add("sent"));
        }
    }

    @Test
    void aTaskThatOutlivesItsRunIsNoLeader() {
        ApplicationContext app = start("mandate.ttl=1s", Starter.class, Worker.class, Mailer.class);
        Steps steps = app.getBean(Steps.class);
        awaitRuns(jobs(app), "starter.run", 1);
        loseTerm(app);

        steps.end.complete(true);
        steps.await("returned");
        app.getBean(PausableStore.class).resume();

        assertThat(steps.done).doesNotContain("sent");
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
    void kotlinFunctionsAreKeptAlsoBeyondTheirTerm() {
        ApplicationContext app = start("mandate.ttl=1s", KotlinKept.class, KotlinKeptSuspending.class, Invoices.class);
        app.getBean(Steps.class).await("began");
        loseTermAndLeadAgain(app);
        eventually("the next term writes", () -> writes(app, "next term"));
        app.getBean(Steps.class).end.complete(true);

        assertThat(awaitRuns(jobs(app), "kotlinKept.run", 1).failures()).isZero();
        assertThat(awaitRuns(jobs(app), "kotlinKeptSuspending.run", 1)
                        .lastRun()
                        .orElseThrow()
                        .failure())
                .contains("after the suspension");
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
                .withUserConfiguration(
                        JobsAsTheyAreTest.Database.class, Steps.class, Worker.class, Mailer.class, OnlyCron.class)
                .withInitializer(context -> {
                    context.getBeanFactory().registerSingleton("starter", new Starter());
                    context.getBeanFactory().registerSingleton("taskScheduler", mock);
                })
                .run(app -> assertThat(app).hasNotFailed());
    }

    @EnableScheduling
    static class OnlyCron {
        @Scheduled(cron = "@daily")
        @LeaderOnly(guarded = true)
        void run() {}
    }

    @Test
    void anApplicationWithoutTheAttributeKeepsSpringsBeans() {
        ApplicationContext app = start("");

        assertThat(app.getBean(ScheduledAnnotationBeanPostProcessor.class))
                .isExactlyInstanceOf(ScheduledAnnotationBeanPostProcessor.class);
        assertThat(app.getBean(DataSource.class)).isExactlyInstanceOf(HikariDataSource.class);
    }

    static class BehindObject {
        @Bean
        Object pair() {
            return new Pair();
        }
    }

    @Test
    void aJobThatCouldNotBeGuardedStopsTheStart() {
        assertThatThrownBy(() -> start("", BehindObject.class)).hasMessageContaining("@Bean method");
        assertThatThrownBy(() -> instances.start("", Scheduling.class, Steps.class, Pair.class))
                .hasMessageContaining("there is no DataSource bean");
    }
}
