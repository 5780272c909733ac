package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Run;
import io.mandate.election.Term;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
import io.mandate.spring.boot.GuardedJobTest.Database;
import io.mandate.testkit.internal.StoppedTerm;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** What commits on each way to another thread: in a replaced leader's job, in a failed attempt, and beside them. */
@Tag("integration")
@Timeout(120)
class OtherThreadsTest {
    @AutoClose
    private final Instances instances = new Instances();

    /** Its thread is older than any run. */
    @AutoClose
    private final ExecutorService older = Executors.newSingleThreadExecutor();

    private ApplicationContext app;
    private JdbcTemplate jdbc;

    static class Work {
        volatile Consumer<Term> body = term -> {};

        @LeaderScheduled(name = "session", cron = "@yearly")
        void session(Term term) {
            body.accept(term);
        }

        @GuardedJob(name = "once", cron = "@yearly")
        void once(Run run) {
            body.accept(run.term());
        }
    }

    @EnableAsync
    static class Threads {
        @Bean
        ThreadPoolTaskExecutor taskExecutor() {
            return new ThreadPoolTaskExecutor();
        }

        @Bean
        SimpleAsyncTaskExecutor simple() {
            return new SimpleAsyncTaskExecutor();
        }

        @Bean
        VirtualThreadTaskExecutor virtual() {
            return new VirtualThreadTaskExecutor();
        }

        @Bean
        ExecutorService ofJdk() {
            return started(Executors.newFixedThreadPool(1));
        }

        @Bean
        ScheduledExecutorService single() {
            return started(Executors.newSingleThreadScheduledExecutor());
        }

        private static <E extends Executor> E started(E executor) {
            executor.execute(() -> {});
            return executor;
        }
    }

    static class Service {
        @Async
        void call(Runnable task) {
            task.run();
        }
    }

    @BeforeEach
    void start() throws Exception {
        app = instances.start(
                "mandate.jobs.enabled=false",
                CapturedJobs.class,
                Database.class,
                Threads.class,
                Service.class,
                Work.class);
        jdbc = app.getBean(JdbcTemplate.class);
        older.submit(() -> {}).get();
    }

    private Executor way(String name) {
        return switch (name) {
            case "async method" -> app.getBean(Service.class)::call;
            case "pool bean" -> app.getBean("taskExecutor", Executor.class);
            case "simple bean" -> app.getBean("simple", Executor.class);
            case "virtual bean" -> app.getBean("virtual", Executor.class);
            case "JDK pool bean" -> (ThreadPoolExecutor) app.getBean("ofJdk");
            case "delay on a bean" ->
                task -> {
                    var _ = app.getBean(ScheduledExecutorService.class).schedule(task, 1, TimeUnit.MILLISECONDS);
                };
            case "wrapped older pool" -> SessionGuard.follow(older);
            case "new thread" -> task -> new Thread(task).start();
            case "virtual thread" -> Thread::startVirtualThread;
            case "thread of a thread" -> task -> Thread.startVirtualThread(() -> Thread.startVirtualThread(task));
            case "pool of the method" ->
                task -> {
                    try (ExecutorService pool = Executors.newFixedThreadPool(2)) {
                        pool.execute(task);
                    }
                };
            case "virtual executor" ->
                task -> {
                    try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
                        pool.execute(task);
                    }
                };
            case "mapConcurrent" ->
                task -> Stream.of(task)
                        .gather(Gatherers.mapConcurrent(2, each -> {
                            each.run();
                            return each;
                        }))
                        .forEach(done -> {});
            case "parallel stream" -> task -> onOtherThreadOfStream(task);
            case "runAsync" ->
                task -> {
                    var _ = CompletableFuture.runAsync(task);
                };
            case "older pool" -> older;
            default -> throw new IllegalArgumentException(name);
        };
    }

    /** Each of two elements waits for the other, so one of them is on another thread. */
    private static void onOtherThreadOfStream(Runnable task) {
        Thread own = Thread.currentThread();
        Phaser both = new Phaser(2);
        Stream.of(1, 2).parallel().forEach(element -> {
            both.arriveAndAwaitAdvance();
            if (Thread.currentThread() != own) {
                task.run();
            }
        });
    }

    /** Tries to write a row, and waits in a way that does not run the task on this thread. */
    private void write(Executor way, String name) {
        Semaphore ended = new Semaphore(0);
        way.execute(() -> {
            try {
                jdbc.update("INSERT INTO invoice VALUES (?)", name);
            } catch (RuntimeException refused) { // The rows tell.
            } finally {
                ended.release();
            }
        });
        ended.acquireUninterruptibly();
    }

    private void run(String job, int attempt, Consumer<Term> body) throws Exception {
        app.getBean(Work.class).body = body;
        app.getBean(CapturedJobs.class).run(job, 1, attempt);
    }

    private void replace(Term term) {
        Term later = StoppedTerm.of(term.election(), "successor", term.token() + 1);
        assertThat(older.submit(() -> SessionGuard.on().call(later, this::rows)))
                .succeedsWithin(Duration.ofMinutes(1));
    }

    private List<String> rows() {
        return jdbc.queryForList("SELECT name FROM invoice", String.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
   # way              | after a freeze | in a failed attempt
   async method       | refused        | refused
   pool bean          | refused        | refused
   simple bean        | refused        | refused
   virtual bean       | refused        | refused
   JDK pool bean      | refused        | refused
                    wrapped older pool | refused        | refused
                    virtual thread     | refused        | refused
   thread of a thread | refused        | refused
   virtual executor   | refused        | refused
   mapConcurrent      | refused        | refused
   parallel stream    | refused        | refused
   delay on a bean    | refused        | commits
                    new thread         | refused        | commits
   pool of the method | refused        | commits
   runAsync           | refused        | commits
   older pool         | commits        | commits
   """)
    void whatCommits(String way, String afterFreeze, String inFailedAttempt) throws Exception {
        assertThatThrownBy(() -> run("once", 1, term -> {
                    write(way(way), "attempt");
                    throw new IllegalStateException("the input is late");
                }))
                .isInstanceOf(RuntimeException.class);
        run("session", 1, term -> {
            write(way(way), "leads");
            replace(term);
            write(way(way), "late");
        });

        assertThat(rows()).contains("leads");
        assertThat(rows().contains("late")).isEqualTo(afterFreeze.equals("commits"));
        assertThat(rows().contains("attempt")).isEqualTo(inFailedAttempt.equals("commits"));
    }

    @Test
    void sharedThreadsAreFreeOnceTheRunHasReturnedWithinItsTerm() throws Exception {
        try (ExecutorService shared = Executors.newSingleThreadExecutor()) {
            AtomicReference<Term> ofRun = new AtomicReference<>();
            run("session", 1, term -> {
                write(shared, "born");
                ofRun.set(term);
            });
            replace(Objects.requireNonNull(ofRun.get()));

            write(shared, "shared");
            write(way("runAsync"), "common");
        }

        assertThat(rows()).containsExactlyInAnyOrder("born", "shared", "common");
    }

    @Test
    void aSharedThreadStillWritesWhereTheGuardHasNoTables() throws Exception {
        app = instances.start(
                "mandate.jobs.enabled=false mandate.guard.create-tables=false",
                CapturedJobs.class,
                Database.class,
                Work.class);
        jdbc = app.getBean(JdbcTemplate.class);

        run("session", 1, term -> write(way("runAsync"), "request"));

        assertThat(rows()).containsExactly("request");
    }

    @Test
    void requestsBesideAReplacedRunWriteAlsoOnAnExecutorWhoseThreadItHasStarted() throws Exception {
        run("session", 1, term -> {
            write(way("pool bean"), "born");
            replace(term);
            write(task -> older.execute(() -> way("pool bean").execute(task)), "request");
            write(task -> older.execute(() -> way("JDK pool bean").execute(task)), "listener");
            Unguarded.run(() -> write(way("virtual thread"), "audit"));
        });

        assertThat(rows()).containsExactlyInAnyOrder("born", "request", "listener", "audit");
    }
}
