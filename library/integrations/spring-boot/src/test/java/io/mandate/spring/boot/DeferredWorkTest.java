package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Jobs;
import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.spring.boot.Instances.Journal;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Controller;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Each way in which Spring defers a call either works within the term, or fails the startup. */
@Tag("integration")
@Timeout(120)
class DeferredWorkTest {
    @AutoClose
    private final Instances instances = new Instances();

    @EnableAsync
    static class Threads {}

    @LeaderOnly
    static class Deferred {
        @Async
        CompletableFuture<Term> elsewhere() {
            return CompletableFuture.completedFuture(CurrentTerm.get());
        }

        <F extends Future<?>> F later(F work) {
            return work;
        }

        Mono<Term> term() {
            return Mono.deferContextual(context -> Mono.just(context.get(Term.class)));
        }

        Mono<Integer> count(AtomicInteger calls) {
            return Mono.just(calls.incrementAndGet());
        }

        Mono<Void> nothing(Runnable work) {
            return Mono.fromRunnable(work);
        }

        Flux<Term> endless(Runnable cancelled) {
            return Flux.just(CurrentTerm.get()).concatWith(Flux.never()).doOnCancel(cancelled);
        }
    }

    @Test
    void anAsynchronousMethodIsAdmittedOnItsOwnThread() {
        Deferred leader = instances.leader("", Threads.class, Deferred.class).getBean(Deferred.class);
        Deferred follower = instances.start("", Threads.class, Deferred.class).getBean(Deferred.class);

        assertThat(leader.elsewhere().join().election()).isEqualTo("shop");
        assertThatThrownBy(follower.elsewhere()::join).hasCauseInstanceOf(NotLeaderException.class);
    }

    @Test
    void withoutDeferralAReactiveMethodIsCalledAtOnceAndAFollowerThrows() {
        String atOnce = "mandate.methods.defer-reactive=false";
        Deferred leader = instances.leader(atOnce, Deferred.class).getBean(Deferred.class);
        Deferred follower = instances.start(atOnce, Deferred.class).getBean(Deferred.class);

        AtomicInteger calls = new AtomicInteger();

        Mono<Integer> called = leader.count(calls);

        assertThat(calls).hasValue(1);
        assertThat(called.block()).isEqualTo(1);
        assertThatThrownBy(follower::term).isInstanceOf(NotLeaderException.class);
        assertThatThrownBy(() -> follower.nothing(() -> {})).isInstanceOf(NotLeaderException.class);
    }

    @Test
    void aHandOverWaitsForAReturnedFuture() {
        ApplicationContext leader = instances.leader("", Deferred.class);
        Deferred deferred = leader.getBean(Deferred.class);
        Term term = Objects.requireNonNull(deferred.term().block());
        CompletableFuture<String> work = deferred.later(new CompletableFuture<>());

        leader.getBean(ApplicationCandidates.class)
                .in("")
                .election()
                .orElseThrow()
                .resign();
        eventually(
                "no other call is admitted",
                () -> deferred.term().onErrorComplete().blockOptional().isEmpty());
        instances.start("", Deferred.class);
        assertThat(term.ended()).isNotDone();

        work.complete("done");
        assertThat(term.ended().join()).isEqualTo(TermEnd.RESIGNED);
    }

    @Test
    void futuresAndStreamsAreCancelledAtTheEndOfTheTerm() throws InterruptedException {
        Deferred deferred = instances.leader("", Deferred.class).getBean(Deferred.class);
        CountDownLatch cancelled = new CountDownLatch(1);
        CompletableFuture<Term> first = new CompletableFuture<>();
        CompletableFuture<Void> stream = deferred.endless(cancelled::countDown)
                .doOnNext(first::complete)
                .then()
                .toFuture();
        List<Future<?>> futures =
                List.of(deferred.later(new CompletableFuture<>()), deferred.later(new FutureTask<>(() -> "never run")));

        Instances.supersede(first.join());

        assertThatThrownBy(stream::join).hasCauseInstanceOf(TermEndedException.class);
        cancelled.await();
        eventually("the futures are cancelled", () -> futures.stream().allMatch(Future::isCancelled));
    }

    /** {@code @Scheduled} calls a reactive method once, and subscribes to its result for each run. */
    @Test
    void eachSubscriptionIsAdmittedByItself() {
        ConfigurableApplicationContext leader = instances.leader("", Deferred.class);
        ApplicationContext follower = instances.start("", Deferred.class);
        AtomicInteger runs = new AtomicInteger();
        Mono<Void> run = follower.getBean(Deferred.class).nothing(runs::incrementAndGet);
        run.block();
        assertThat(runs).hasValue(0);
        assertThatThrownBy(follower.getBean(Deferred.class).term()::block).isInstanceOf(NotLeaderException.class);

        leader.close();
        Journal.await(follower, "gained shop");
        run.block();
        run.block();

        assertThat(runs).hasValue(2);
    }

    static class DeferredJobs {
        final BlockingQueue<Term> reactive = new LinkedBlockingQueue<>();
        final BlockingQueue<CompletableFuture<String>> futures = new LinkedBlockingQueue<>();
        final CountDownLatch cancelled = new CountDownLatch(1);

        @LeaderScheduled(fixedRate = "100ms")
        Mono<Object> stream() {
            return Mono.deferContextual(context -> {
                reactive.add(context.get(Term.class));
                return Mono.never().doOnCancel(cancelled::countDown);
            });
        }

        @LeaderScheduled(name = "future", fixedRate = "100ms")
        CompletionStage<String> future() {
            CompletableFuture<String> work = new CompletableFuture<>();
            futures.add(work);
            return work;
        }
    }

    @Test
    void theRunOfAJobLastsUntilItsResultCompletesAndIsCancelledWithItsTerm() throws InterruptedException {
        DeferredJobs jobs = instances
                .start("mandate.drain-timeout=10ms", DeferredJobs.class)
                .getBean(DeferredJobs.class);
        Term term = jobs.reactive.take();
        jobs.futures.take().completeExceptionally(new IOException("no route"));
        CompletableFuture<String> second = jobs.futures.take();
        assertThat(Jobs.of(instances.store, "shop")
                        .status("future")
                        .join()
                        .lastRun()
                        .orElseThrow()
                        .failure())
                .contains("no route");
        assertThat(jobs.reactive).isEmpty();

        Instances.supersede(term);

        jobs.cancelled.await();
        eventually("the future is cancelled", second::isCancelled);
    }

    @Async
    static class AsyncClass {
        @LeaderScheduled(fixedRate = "1s")
        void work() {}
    }

    interface Asynchronous {
        @Async
        void work();
    }

    static class AsyncInterface implements Asynchronous {
        @LeaderScheduled(fixedRate = "1s")
        @Override
        public void work() {}
    }

    static class AlsoScheduled {
        @LeaderScheduled(fixedRate = "1s")
        @Scheduled(fixedRate = 1)
        @Scheduled(fixedRate = 2)
        void work() {}
    }

    static class AlsoListens {
        @LeaderScheduled(fixedRate = "1s")
        @EventListener(String.class)
        void work() {}
    }

    static class ReturnsWork {
        @LeaderScheduled(fixedRate = "1s")
        Callable<String> work() {
            return () -> "";
        }
    }

    @Controller
    static class Handler {
        @LeaderOnly
        Callable<String> handle() {
            return () -> "";
        }
    }

    @LeaderOnly
    static class StartsElsewhere extends LeaderAnnotationsTest.Own {
        StartsElsewhere(Journal journal) {
            super(journal);
        }

        @Async
        @Override
        public void start() {}
    }

    @Test
    void formsThatWouldEscapeTheirTermStopTheStart() {
        Map.of(
                        AsyncClass.class, "@Async",
                        AsyncInterface.class, "@Async",
                        AlsoScheduled.class, "@Schedules",
                        AlsoListens.class, "@EventListener",
                        ReturnsWork.class, "but no java.util.concurrent.Callable",
                        Handler.class, "after the call",
                        StartsElsewhere.class, "Remove @Async")
                .forEach((bean, message) -> assertThatThrownBy(() -> instances.start("", Threads.class, bean))
                        .isInstanceOf(MandateConfigurationException.class)
                        .hasMessageContaining(message));
    }
}
