package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.job.SessionGuard;
import io.mandate.spring.boot.Instances.Journal;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.testkit.PausableStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.stereotype.Component;

/** An application with a database and a scheduler, and the beans that several tests of kept jobs share. */
@Tag("integration")
@Timeout(120)
abstract class ScheduledJobsFixture {
    @AutoClose
    final Instances instances = new Instances();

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

    ConfigurableApplicationContext start(String properties, Class<?>... jobs) {
        return instances.start(
                properties,
                Stream.concat(
                                Stream.of(JobsAsTheyAreTest.Database.class, Scheduling.class, Steps.class),
                                Stream.of(jobs))
                        .toArray(Class<?>[]::new));
    }

    static Jobs jobs(ApplicationContext app) {
        return app.getBean(ApplicationCandidates.class)
                .in("")
                .election()
                .orElseThrow()
                .jobs();
    }

    static JobStatus awaitRuns(Jobs jobs, String job, long runs) {
        eventually(
                job + " exists",
                () -> jobs.list().join().stream().anyMatch(each -> each.name().equals(job)));
        return eventually(job + " has run", () -> jobs.status(job).join(), status -> status.runs() >= runs);
    }

    static void loseTerm(ApplicationContext app) {
        app.getBean(PausableStore.class).pause();
        eventually("the term ends", () -> Journal.of(app).stream().anyMatch(line -> line.startsWith("lost")));
    }

    static void loseTermAndLeadAgain(ApplicationContext app) {
        loseTerm(app);
        Journal.of(app).clear();
        app.getBean(PausableStore.class).resume();
        Journal.await(app, "gained shop");
    }

    @Component("invoices")
    static class Invoices {
        @Autowired
        JdbcTemplate jdbc;

        @LeaderOnly
        public boolean issue(String name) {
            jdbc.update("INSERT INTO invoice VALUES (?)", name);
            return SessionGuard.isActive();
        }
    }

    static boolean writes(ApplicationContext app, String name) {
        try {
            return app.getBean(Invoices.class).issue(name);
        } catch (NotLeaderException between) {
            return false;
        }
    }

    @Component("pair")
    static class Pair {
        @Autowired
        Steps steps;

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        @LeaderOnly
        void busy() {
            steps.run();
        }

        @Scheduled(cron = "0 0 0 31 2 *")
        @LeaderOnly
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
}
