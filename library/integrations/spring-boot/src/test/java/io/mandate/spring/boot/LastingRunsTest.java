package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Jobs;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.spring.boot.Instances.Journal;
import io.mandate.testkit.PausableStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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
class LastingRunsTest extends ScheduledJobsFixture {
    @Component("nightly")
    static class Nightly {
        @Autowired
        Steps steps;

        @Autowired
        Invoices invoices;

        @Autowired
        TransactionTemplate transactions;

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        @LeaderOnly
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
        @LeaderOnly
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
        @LeaderOnly
        Mono<Void> run() {
            steps.done.add("began");
            return Mono.fromFuture(steps.end, true).then(Mono.error(new IllegalStateException("the feed is empty")));
        }
    }

    @Test
    void aReactiveRunLastsUntilItsStreamEnds() {
        ApplicationContext app = start("mandate.ttl=1s", Streams.class);
        Steps steps = app.getBean(Steps.class);
        steps.await("began");

        loseTermAndLeadAgain(app);
        steps.end.complete(true);

        assertThat(awaitRuns(jobs(app), "streams.run", 1)
                        .lastRun()
                        .orElseThrow()
                        .failure())
                .contains("the feed is empty");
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

    static class Items {
        @Autowired
        Steps steps;

        @Autowired
        JdbcTemplate jdbc;

        @LeaderOnly
        void bill(String item) {
            jdbc.update("INSERT INTO invoice VALUES (?)", item);
            steps.done.add(item);
        }
    }

    @Component("batch")
    static class Batch {
        @Autowired
        Steps steps;

        @Autowired
        Items items;

        @Scheduled(initialDelay = 0)
        @LeaderOnly
        void run() throws Exception {
            steps.run();
            onOwnThread(SessionGuard.handOver(Executors.callable(() -> items.bill("handed over"))))
                    .get();
            if (!CurrentTerm.get().remaining().isZero()) {
                onOwnThread(Executors.callable(() -> items.bill("own thread"))).get();
            }
            steps.done.add("returned");
        }
    }

    private static Future<Object> onOwnThread(Callable<Object> work) {
        FutureTask<Object> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    @Test
    void aRunsOwnThreadsMakeGuardedCallsDuringAShutdown() {
        ConfigurableApplicationContext app = start("", Batch.class, Items.class);
        Steps steps = app.getBean(Steps.class);
        List<String> journal = Journal.of(app);
        steps.await("began");

        CompletableFuture<Void> closed = CompletableFuture.runAsync(app::close);
        eventually("calls are refused", () -> journal.stream().anyMatch(line -> line.startsWith("lost")));
        steps.end.complete(true);
        closed.join();

        assertThat(steps.done).contains("handed over", "own thread");
    }

    @Test
    void aTaskThatARunWaitsForMakesGuardedCallsWithoutATerm() {
        ApplicationContext app = start("mandate.ttl=1s", Batch.class, Items.class);
        Steps steps = app.getBean(Steps.class);
        steps.await("began");
        loseTerm(app);

        steps.end.complete(true);

        steps.await("returned");
        app.getBean(PausableStore.class).resume();
        assertThat(steps.done).contains("handed over");
    }

    @Component("forgetful")
    static class Forgetful {
        @Autowired
        Steps steps;

        @Autowired
        Items items;

        @Autowired
        Mailer mailer;

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        @LeaderOnly
        void run() {
            var _ = onOwnThread(SessionGuard.handOver(Executors.callable(() -> {
                steps.run();
                mailer.send();
                items.bill("late");
                steps.done.add("returned");
            })));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTaskThatOutlivesItsRunMakesItsCallsUnlessAnotherLeaderIsKnown(boolean hasSuccessor) {
        ApplicationContext app = start("mandate.ttl=1s", Forgetful.class, Items.class, Mailer.class);
        Steps steps = app.getBean(Steps.class);
        awaitRuns(jobs(app), "forgetful.run", 1);
        loseTerm(app);
        if (hasSuccessor) {
            ApplicationContext next = start("mandate.ttl=1s", Forgetful.class, Items.class, Mailer.class);
            next.getBean(Steps.class).end.complete(true);
            Journal.await(next, "gained shop");
            app.getBean(PausableStore.class).resume();
        }

        steps.end.complete(true);

        steps.await("returned");
        app.getBean(PausableStore.class).resume();
        assertThat(steps.done).filteredOn(List.of("sent", "late")::contains).hasSize(hasSuccessor ? 0 : 2);
    }

    @Component("postponing")
    static class Postponing {
        @Autowired
        JdbcTemplate jdbc;

        @Autowired
        CompletableFuture<Callable<Integer>> followUp;

        @Bean
        static CompletableFuture<Callable<Integer>> followUp() {
            return new CompletableFuture<>();
        }

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        @LeaderOnly
        void run() {
            followUp.complete(SessionGuard.handOver(
                    () -> jdbc.update("INSERT INTO invoice VALUES ('follow-up')"),
                    new TaskSubmission(Postponing.class, Duration.ofHours(1), () -> false, Duration.ZERO)));
        }
    }

    @Test
    void theOnlyInstanceDoesNotRefuseItsOwnDelayedTask() throws Exception {
        ApplicationContext app = start("mandate.ttl=1s", Postponing.class, Invoices.class);
        awaitRuns(jobs(app), "postponing.run", 1);

        loseTermAndLeadAgain(app);
        eventually("the next term writes", () -> writes(app, "next term"));

        assertThat(((Callable<?>)
                                app.getBean("followUp", CompletableFuture.class).join())
                        .call())
                .isEqualTo(1);
    }

    static class Button {
        @Autowired
        Steps steps;

        @Autowired
        Items items;

        @LeaderOnly
        void press() {
            steps.run();
            items.bill("nested");
        }
    }

    @Test
    void aGuardedCallAndItsNestedCallsOutlastTheirTerm() {
        ApplicationContext app = start("mandate.ttl=1s", Button.class, Items.class);
        Steps steps = app.getBean(Steps.class);
        var _ = onOwnThread(Executors.callable(app.getBean(Button.class)::press));
        steps.await("began");

        loseTermAndLeadAgain(app);
        steps.end.complete(true);

        steps.await("nested");
    }

    @Test
    void kotlinFunctionsGoOnBeyondTheirTerm() {
        ApplicationContext app = start("mandate.ttl=1s", KotlinJob.class, KotlinSuspendingJob.class, Invoices.class);
        app.getBean(Steps.class).await("began");
        loseTermAndLeadAgain(app);
        eventually("the next term writes", () -> writes(app, "next term"));
        app.getBean(Steps.class).end.complete(true);

        assertThat(awaitRuns(jobs(app), "kotlinJob.run", 1).failures()).isZero();
        assertThat(awaitRuns(jobs(app), "kotlinSuspendingJob.run", 1)
                        .lastRun()
                        .orElseThrow()
                        .failure())
                .contains("after the suspension");
    }
}
