package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static io.mandate.testkit.Eventually.holdsWithin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.job.SessionGuard;
import io.mandate.spring.boot.JobsAsTheyAreTest.Annotated;
import io.mandate.spring.boot.JobsAsTheyAreTest.Daily;
import io.mandate.spring.boot.JobsAsTheyAreTest.Database;
import io.mandate.spring.boot.JobsAsTheyAreTest.Job;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskRejectedException;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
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
            executor.setQueueCapacity(1);
            executor.setMaxPoolSize(1);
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
            scheduler.setTaskDecorator(task -> new FutureTask<>(task, true));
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
                "mandate.ttl=5m " + properties,
                Executors.class,
                Database.class,
                Annotated.class,
                Server.class,
                Calls.class);
    }

    private static Term inJob(ConfigurableApplicationContext app, Runnable body) {
        CompletableFuture<Term> ofRun = new CompletableFuture<>();
        app.getBean(Job.class).body.complete(term -> {
            ofRun.completeAsync(
                    () -> {
                        body.run();
                        return term;
                    },
                    Runnable::run);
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

    /** Notes whether it is guarded, and schedules itself once more. */
    private record Poll(TaskScheduler scheduler, List<Boolean> guarded) implements Runnable {
        @Override
        public void run() {
            guarded.add(SessionGuard.isActive());
            if (guarded.size() < 3) {
                scheduler.schedule(this, Instant.now().plusSeconds(1));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"decorated", "simple"})
    void delayedTasksAreTheRunsUntilOneSchedulesItself(String bean) {
        ConfigurableApplicationContext app = start("");
        TaskScheduler scheduler = app.getBean(bean, TaskScheduler.class);
        List<Boolean> guarded = new CopyOnWriteArrayList<>();
        Runnable firstStep = () -> {
            guarded.add(SessionGuard.isActive());
            scheduler.schedule(new Poll(scheduler, guarded), Instant.now().plusSeconds(1));
        };

        inJob(app, () -> scheduler.schedule(firstStep, Instant.now().plusMillis(50)));

        eventually("three tasks run", () -> guarded.size() == 3);
        assertThat(guarded).containsExactly(true, true, false);
    }

    @SuppressWarnings("serial")
    static class Registry extends ThreadPoolTaskScheduler {
        final List<String> reports = List.of("daily");
    }

    @Test
    void aSchedulerKeepsTheFieldsOfItsOwnClass() {
        assertThat(instances
                        .start("mandate.jobs.guarded=true", Database.class, Daily.class, Registry.class)
                        .getBean(Registry.class)
                        .reports)
                .containsExactly("daily");
    }

    @Test
    void aSchedulerAnswersItsFinalMethods() {
        assertThat(instances
                        .start("mandate.jobs.guarded=true", Database.class, Daily.class, Executors.class)
                        .getBean(SimpleAsyncTaskScheduler.class)
                        .getConcurrencyLimit())
                .isEqualTo(-1);
    }

    /** Is created after the executors, so Spring destroys it before them. */
    static class Flusher {
        final CompletableFuture<Boolean> flushed = new CompletableFuture<>();

        @Bean
        DisposableBean flush() {
            return () -> flushed.complete(true);
        }
    }

    @Test
    void aShutdownThatWaitsForATaskDestroysTheOtherBeansInSpringsOrder() {
        ConfigurableApplicationContext app = instances.start(
                "mandate.drain-timeout=100ms", Executors.class, Database.class, Annotated.class, Flusher.class);
        CompletableFuture<Boolean> flushed = app.getBean(Flusher.class).flushed;
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        CompletableFuture<Boolean> wasFlushedFirst = app.getBean(Executors.class)
                .awaitsTermination
                .thenApply(begun -> mayEnd.complete(true) && flushed.isDone());
        inJob(app, () -> app.getBean("awaiting", Executor.class).execute(mayEnd::join));

        app.close();

        assertThat(wasFlushedFirst).isCompletedWithValue(true);
    }

    static class Calls {
        @Async("awaiting")
        public Future<Boolean> later(Runnable task) {
            task.run();
            return CompletableFuture.completedFuture(true);
        }
    }

    @Test
    void aHandOverWaitsForNoCallThatWasCancelledOrRejected() {
        ConfigurableApplicationContext app = start("mandate.drain-timeout=10m");
        Calls calls = app.getBean(Calls.class);
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Term term = inJob(app, () -> {
            calls.later(mayEnd::join);
            calls.later(() -> {}).cancel(false);
            assertThatThrownBy(() -> calls.later(() -> {})).isInstanceOf(TaskRejectedException.class);
        });
        mayEnd.complete(true);

        assertThat(resign(app)).succeedsWithin(MINUTE);
        assertThat(term.remaining()).isZero();
    }

    @Test
    void aHandOverWaitsBeyondTheDrainTimeoutIfTheExecutorAwaitsItsTermination() {
        ConfigurableApplicationContext app = start("mandate.drain-timeout=0s");
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Term term = inJob(app, () -> app.getBean(Calls.class).later(mayEnd::join));

        CompletableFuture<Void> resigned = resign(app);
        try {
            assertThat(holdsWithin(
                            Duration.ofMillis(500), () -> term.remaining().isZero()))
                    .isFalse();
        } finally {
            mayEnd.complete(true);
        }

        assertThat(resigned).succeedsWithin(MINUTE);
    }

    private static CompletableFuture<Void> resign(ConfigurableApplicationContext app) {
        return app.getBean(ApplicationCandidates.class)
                .in("")
                .election()
                .orElseThrow()
                .resign();
    }
}
