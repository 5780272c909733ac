package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Term;
import io.mandate.election.job.SessionGuard;
import io.mandate.spring.boot.JobsAsTheyAreTest.Annotated;
import io.mandate.spring.boot.JobsAsTheyAreTest.Database;
import io.mandate.spring.boot.JobsAsTheyAreTest.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.CronTrigger;

/** Which tasks belong to the run that has given them to Spring, and how long a shutdown waits for them. */
@Tag("integration")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class TasksOfGuardedJobsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @AutoClose
    private final Instances instances = new Instances();

    static class Executors {
        final CompletableFuture<Boolean> awaitsTermination = new CompletableFuture<>();

        @Bean
        ThreadPoolTaskExecutor awaiting() {
            @SuppressWarnings("serial")
            ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor() {
                @Override
                public void shutdown() {
                    awaitsTermination.complete(true);
                    super.shutdown();
                }
            };
            executor.setWaitForTasksToCompleteOnShutdown(true);
            executor.setAwaitTerminationSeconds(600);
            return executor;
        }

        @Bean
        SimpleAsyncTaskExecutor notAwaited() {
            return new SimpleAsyncTaskExecutor();
        }

        @Bean
        ThreadPoolTaskScheduler pooled() {
            return new ThreadPoolTaskScheduler();
        }

        @Bean
        ThreadPoolTaskScheduler decorated() {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
            scheduler.setTaskDecorator(task -> task::run);
            return scheduler;
        }

        @Bean
        SimpleAsyncTaskScheduler simple() {
            return new SimpleAsyncTaskScheduler();
        }
    }

    /** Stops in the phase of a web server. */
    static class Server implements SmartLifecycle {
        final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

        @Override
        public void start() {}

        @Override
        public void stop() {
            stopped.complete(true);
        }

        @Override
        public boolean isRunning() {
            return !stopped.isDone();
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE - 1024;
        }
    }

    private ConfigurableApplicationContext start(String properties) {
        return instances.start(
                "mandate.ttl=5m " + properties, Executors.class, Database.class, Annotated.class, Server.class);
    }

    private static Term inJob(ConfigurableApplicationContext app, Runnable body) {
        CompletableFuture<Term> ofRun = new CompletableFuture<>();
        app.getBean(Job.class).body.complete(term -> {
            body.run();
            ofRun.complete(term);
        });
        return ofRun.join();
    }

    private static CompletableFuture<Void> closeInBackground(ConfigurableApplicationContext app) {
        return CompletableFuture.runAsync(app::close, task -> new Thread(task).start());
    }

    @ParameterizedTest
    @CsvSource({"awaiting, 100ms", "notAwaited, 10m"})
    void aShutdownKeepsTheTermForATaskAndStopsTheOtherBeansMeanwhile(String bean, String drainTimeout) {
        ConfigurableApplicationContext app =
                start("spring.lifecycle.timeout-per-shutdown-phase=20m mandate.drain-timeout=" + drainTimeout);
        CompletableFuture<Boolean> waits = bean.equals("awaiting")
                ? app.getBean(Executors.class).awaitsTermination
                : app.getBean(Server.class).stopped;
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Term term = inJob(app, () -> app.getBean(bean, Executor.class).execute(mayEnd::join));

        CompletableFuture<Void> closed = closeInBackground(app);
        try {
            assertThat(waits).succeedsWithin(MINUTE);
            assertThat(term.remaining()).isPositive();
        } finally {
            mayEnd.complete(true);
        }

        assertThat(closed).succeedsWithin(MINUTE);
        assertThat(term.remaining()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTaskThatHangsIsLoggedAndStaysGuarded(boolean closes, CapturedOutput log) {
        ConfigurableApplicationContext app = start("mandate.drain-timeout=1s");
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        CompletableFuture<Boolean> isGuarded = new CompletableFuture<>();
        Term term = inJob(
                app,
                () -> app.getBean("notAwaited", Executor.class)
                        .execute(() -> isGuarded.complete(mayEnd.join() && SessionGuard.isActive())));

        (closes ? (Runnable) app::close : (Runnable) app::stop).run();

        assertThat(term.remaining()).isZero();
        assertThat(log).contains("tasks-outlast-hand-over election=shop token=" + term.token() + " tasks=1");
        mayEnd.complete(true);
        assertThat(isGuarded).succeedsWithin(MINUTE).isEqualTo(true);
    }

    /** Returns whether the first execution of a task that the job schedules is guarded. */
    private static boolean isGuarded(ConfigurableApplicationContext app, Consumer<Runnable> schedule) {
        CompletableFuture<Boolean> isGuarded = new CompletableFuture<>();
        inJob(app, () -> schedule.accept(() -> isGuarded.complete(SessionGuard.isActive())));
        return isGuarded.join();
    }

    @ParameterizedTest
    @CsvSource({"pooled, cron", "decorated, cron", "decorated, rate", "simple, cron", "simple, delay"})
    void aRepeatedTaskIsNotTheRuns(String bean, String kind) {
        ConfigurableApplicationContext app = start("");
        TaskScheduler scheduler = app.getBean(bean, TaskScheduler.class);

        assertThat(isGuarded(app, task -> {
                    switch (kind) {
                        case "cron" -> scheduler.schedule(task, new CronTrigger("* * * * * *"));
                        case "rate" -> scheduler.scheduleAtFixedRate(task, MINUTE);
                        default -> scheduler.scheduleWithFixedDelay(task, MINUTE);
                    }
                }))
                .isFalse();
    }

    @Test
    void aDelayedTaskIsTheRunsAndTheOneThatItSchedulesIsNot() {
        ConfigurableApplicationContext app = start("");
        TaskScheduler scheduler = app.getBean("decorated", TaskScheduler.class);
        CompletableFuture<Boolean> second = new CompletableFuture<>();

        assertThat(isGuarded(
                        app,
                        task -> scheduler.schedule(
                                () -> {
                                    scheduler.schedule(
                                            () -> second.complete(SessionGuard.isActive()),
                                            Instant.now().plusSeconds(1));
                                    task.run();
                                },
                                Instant.now().plusMillis(50))))
                .isTrue();
        eventually("the second task runs", second::isDone);
        assertThat(second).isCompletedWithValue(false);
    }
}
