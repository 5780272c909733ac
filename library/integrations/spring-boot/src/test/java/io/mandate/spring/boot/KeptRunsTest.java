package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Jobs;
import io.mandate.election.job.SessionGuard;
import io.mandate.spring.boot.Instances.Journal;
import io.mandate.testkit.PausableStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** What becomes of a kept job's run and its tasks when the term ends, or the application shuts down. */
class KeptRunsTest extends KeptJobsFixture {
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
}
