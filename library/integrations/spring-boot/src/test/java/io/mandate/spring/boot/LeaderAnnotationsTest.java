package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.MissedRuns;
import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.spring.boot.Instances.Journal;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.spring.boot.other.PackagePrivateWork;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.PausableStore;
import jakarta.annotation.PostConstruct;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.CommandLineRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;

@Tag("integration")
@Timeout(120)
class LeaderAnnotationsTest {
    private static final String GAINED = "gained shop";

    @AutoClose
    private final Instances instances = new Instances();

    @LeaderOnly
    static class Methods {
        void run(Runnable work) {
            work.run();
        }

        public Term term() {
            return CurrentTerm.get();
        }

        @LeaderOnly(required = true)
        public void insist() {}
    }

    @Test
    void methodsRunOnTheLeaderAndAreSkippedOrRefusedElsewhere() {
        ApplicationContext leader = instances.leader("mandate.candidate=one", Methods.class);
        Methods follower = instances.start("", Methods.class).getBean(Methods.class);

        assertThat(leader.getBean(Methods.class).term().candidate()).isEqualTo("one");
        follower.run(() -> {
            throw new AssertionError("has run on a follower");
        });
        assertThatThrownBy(follower::term)
                .isInstanceOf(NotLeaderException.class)
                .hasMessageContaining("shop");
        assertThatThrownBy(follower::insist).isInstanceOf(NotLeaderException.class);
        assertThatThrownBy(CurrentTerm::get).isInstanceOf(IllegalStateException.class);
    }

    private static Election election(ApplicationContext instance) {
        return instance.getBean(ApplicationCandidates.class).in("").election().orElseThrow();
    }

    @Test
    void aHandOverRefusesNewCallsAndWaitsForThoseUnderWay() {
        ApplicationContext leader = instances.leader("", Methods.class);
        Methods methods = leader.getBean(Methods.class);

        methods.run(() -> {
            ApplicationContext preferred = instances.start("mandate.elections.shop.priority=1");
            election(leader).resign();
            eventually(
                    "other threads are refused",
                    () -> CompletableFuture.runAsync(methods::insist)
                            .handle((ran, refused) -> refused != null)
                            .join());
            instances.start("");

            assertThat(methods.term().remaining()).isPositive();
            assertThat(Journal.of(preferred)).isEmpty();
        });

        Journal.await(leader, "lost RESIGNED");
    }

    @Test
    void aCallFromATermThatIsOverDoesNotGetALaterOne() {
        ApplicationContext leader = instances.leader("", Methods.class);
        Methods methods = leader.getBean(Methods.class);

        methods.run(() -> {
            assertThatThrownBy(() -> new Fence("shop", Long.MAX_VALUE).admit("file", CurrentTerm.get()))
                    .isInstanceOf(StaleTokenException.class);
            eventually("it leads again", () -> Journal.of(leader), List.of(GAINED, "lost SUPERSEDED", GAINED)::equals);

            assertThatThrownBy(methods::term).isInstanceOf(TermEndedException.class);
        });
    }

    static class Part implements SmartLifecycle {
        private final Journal journal;
        private final String name;
        private final int phase;
        private volatile boolean running;

        Part(Journal journal, String name, int phase) {
            this.journal = journal;
            this.name = name;
            this.phase = phase;
        }

        @Override
        public void start() {
            running = true;
            journal.lines.add("start " + name);
        }

        @Override
        public void stop() {
            running = false;
            journal.lines.add("stop " + name);
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public boolean isAutoStartup() {
            return !name.equals("foreign");
        }

        @Override
        public int getPhase() {
            return phase;
        }
    }

    @LeaderOnly
    static class Own extends Part {
        Own(Journal journal) {
            super(journal, "own", DEFAULT_PHASE);
        }
    }

    static class Parts {
        @Bean
        @LeaderOnly
        Part foreign(Journal journal) {
            return new Part(journal, "foreign", 1);
        }

        @Bean
        Part web(Journal journal) {
            return new Part(journal, "web", SmartLifecycle.DEFAULT_PHASE - 1024);
        }
    }

    @Test
    void beansRunDuringTheTermWhichEndsBeforeTheWebServerStops() {
        ConfigurableApplicationContext leader = instances.leader("", Own.class, Parts.class);
        ApplicationContext follower = instances.start("", Own.class, Parts.class);
        assertThat(Journal.of(follower)).containsExactly("start web");
        List<String> lines = Journal.of(leader);

        leader.close();

        assertThat(lines)
                .containsExactly(
                        "start web",
                        "start foreign",
                        "start own",
                        GAINED,
                        "stop own",
                        "stop foreign",
                        "lost RESIGNED",
                        "stop web");
        Journal.await(follower, "start own");
    }

    @Test
    void beansStopWhenTheStoreIsAwayAndStartAgainWhenItIsBack() {
        ApplicationContext leader = instances.leader("mandate.ttl=3s", Own.class);

        leader.getBean(PausableStore.class).pause();
        Journal.await(leader, "stop own");
        leader.getBean(PausableStore.class).resume();

        eventually("the bean runs", leader.getBean(Own.class)::isRunning);
    }

    static class Deaf {
        final CompletableFuture<Boolean> listens = new CompletableFuture<>();
        final CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();

        @EventListener(LeadershipGainedEvent.class)
        void gained() {
            listens.complete(true);
            mayReturn.join();
            Thread.interrupted();
        }
    }

    @Test
    void aListenerThatIgnoresTheEndOfItsTermKeepsNoBeanRunningAndNoTermFromBeginning() {
        ApplicationContext leader = instances.start("mandate.ttl=3s", Own.class, Deaf.class);
        Deaf listener = leader.getBean(Deaf.class);
        listener.listens.join();

        leader.getBean(PausableStore.class).pause();
        try {
            Journal.await(leader, "stop own");
        } finally {
            listener.mayReturn.complete(true);
            leader.getBean(PausableStore.class).resume();
        }

        eventually("the bean runs", leader.getBean(Own.class)::isRunning);
    }

    @Test
    void aStartOfTheContextByHandLeavesNoBeanRunningOnAFollower() {
        ConfigurableApplicationContext leader = instances.leader("", Parts.class);
        ConfigurableApplicationContext follower = instances.start("", Parts.class);

        leader.start();
        follower.start();

        assertThat(leader.getBean("foreign", Part.class).isRunning()).isTrue();
        assertThat(follower.getBean("foreign", Part.class).isRunning()).isFalse();
    }

    @LeaderOnly
    static class Listening extends Own {
        private final Journal journal;
        private final Methods methods;

        Listening(Journal journal, Methods methods) {
            super(journal);
            this.journal = journal;
            this.methods = methods;
        }

        @EventListener
        void hear(String news) {
            journal.lines.add(news);
        }

        @EventListener(LeadershipLostEvent.class)
        void lost() {
            methods.run(() -> journal.lines.add("work without a term"));
            journal.lines.add("cleaned up");
        }

        @Override
        public void stop(Runnable stopped) {
            CompletableFuture.runAsync(this::stop)
                    .thenRun(() -> journal.lines.add("stopped later"))
                    .thenRun(stopped);
        }
    }

    @Test
    void restrictedListenersHearNothingOnAFollowerButDoHearOfASuddenLoss() {
        ApplicationContext leader = instances.leader("", Listening.class, Methods.class);
        ApplicationContext follower = instances.start("", Listening.class, Methods.class);
        follower.publishEvent("news");
        assertThat(Journal.of(follower)).isEmpty();

        Term term = leader.getBean(Methods.class).term();
        assertThatThrownBy(() -> new Fence("shop", Long.MAX_VALUE).admit("file", term))
                .isInstanceOf(StaleTokenException.class);

        Journal.await(leader, "lost SUPERSEDED");
        Journal.await(leader, "cleaned up");
        Journal.await(leader, "stopped later");
        assertThat(Journal.of(leader)).doesNotContain("work without a term");
    }

    static class Stuck {
        final CompletableFuture<Boolean> runs = new CompletableFuture<>();
        final CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();

        @LeaderScheduled(fixedDelay = "100ms")
        void work() {
            runs.complete(true);
            mayReturn.join();
        }
    }

    @Test
    void aJobThatNeverReturnsDoesNotKeepTheApplication() {
        ConfigurableApplicationContext leader =
                instances.leader("spring.lifecycle.timeout-per-shutdown-phase=100ms", Stuck.class);
        Stuck job = leader.getBean(Stuck.class);
        job.runs.join();

        assertThat(CompletableFuture.runAsync(leader::close)).succeedsWithin(Eventually.LIMIT);

        job.mayReturn.complete(true);
    }

    /** As around a checkpoint of CRaC. */
    @Test
    void aContextThatIsStartedAgainCampaignsAgain() {
        ConfigurableApplicationContext leader = instances.leader("");

        leader.stop();
        assertThat(election(leader).leader().join()).isEmpty();
        leader.start();

        eventually("it leads again", () -> Journal.of(leader), List.of(GAINED, "lost RESIGNED", GAINED)::equals);
    }

    @LeaderOnly
    static class Broken extends Own {
        Broken(Journal journal) {
            super(journal);
        }

        @Override
        public void start() {
            super.start();
            throw new IllegalStateException("no broker");
        }
    }

    @Test
    void anInstanceWhoseBeanDoesNotStartLetsAnotherLead() {
        ApplicationContext broken = instances.start("", Broken.class);
        Journal.await(broken, "stop own");

        instances.leader("");

        assertThat(Journal.of(broken)).doesNotContain(GAINED);
    }

    @Lazy
    static class Jobs {
        final List<Instant> slots = new CopyOnWriteArrayList<>();
        final CompletableFuture<String> thread = new CompletableFuture<>();

        @LeaderScheduled(fixedRate = "${rate:200ms}", missedRuns = MissedRuns.CATCH_UP)
        void often(Instant slot, Term term) {
            if (term == CurrentTerm.get()) {
                slots.add(slot);
            }
        }

        @LeaderScheduled(cron = "* * * * * ?", zone = "UTC", election = "other")
        void eachSecond() {
            thread.complete(Thread.currentThread().toString());
        }

        @LeaderScheduled(cron = "-")
        void off() {}
    }

    @Test
    void aJobRunsOnceForEachSlotThroughAHandOver() {
        ConfigurableApplicationContext leader = instances.leader("spring.threads.virtual.enabled=true", Jobs.class);
        Jobs first = leader.getBean(Jobs.class);
        assertThat(first.thread.join()).startsWith("VirtualThread");
        Jobs second = instances.start("", Jobs.class).getBean(Jobs.class);
        eventually("the first has run", () -> first.slots.size() > 1);
        assertThat(second.slots).isEmpty();

        leader.close();

        eventually("the second has run", () -> !second.slots.isEmpty());
        assertThat(second.slots.get(0)).isEqualTo(first.slots.get(0).plusMillis(200L * first.slots.size()));
    }

    static class Final {
        @LeaderOnly
        public final void work() {}
    }

    static class AtStart {
        @LeaderOnly
        @PostConstruct
        void work() {}
    }

    @LeaderOnly
    static class Runner implements CommandLineRunner {
        @Override
        public void run(String... arguments) {}
    }

    static class Hidden {
        @Bean
        @Lazy
        Object late() {
            return new Stuck();
        }
    }

    static class StartsByItself {
        @Bean
        @LeaderOnly
        Part part(Journal journal) {
            return new Part(journal, "eager", 0);
        }
    }

    static class TwoTimes {
        @LeaderScheduled(fixedRate = "1s", fixedDelay = "1s")
        void work() {}
    }

    static class Everywhere {
        @LeaderScheduled(fixedRate = "1s")
        @Scheduled(fixedRate = 1)
        void work() {}
    }

    static class Argument {
        @LeaderScheduled(fixedRate = "1s")
        void work(String what) {}
    }

    static class Never {
        @LeaderScheduled(cron = "0 0 0 30 2 *")
        void work() {}
    }

    static class Inherits extends PackagePrivateWork {}

    static class Migration {
        @LeaderOnly
        void migrate() {}
    }

    static class Migrates {
        @Bean(initMethod = "migrate")
        Migration migration() {
            return new Migration();
        }
    }

    static class AfterSingletons implements SmartInitializingSingleton {
        @LeaderOnly
        @Override
        public void afterSingletonsInstantiated() {}
    }

    @LeaderOnly
    static class RunsAsALifecycle extends Own implements CommandLineRunner {
        RunsAsALifecycle(Journal journal) {
            super(journal);
        }

        @Override
        public void run(String... arguments) {}
    }

    @LeaderOnly(election = "reports")
    static class TwoElections {
        @LeaderScheduled(fixedRate = "1s")
        void work() {}
    }

    @Test
    void methodsThatWouldRunOnAllInstancesOrOnNoneStopTheStart() {
        Map.of(
                        Inherits.class,
                        "not visible",
                        Migrates.class,
                        "on all instances",
                        AfterSingletons.class,
                        "before a leader is known",
                        RunsAsALifecycle.class,
                        "before a leader is known",
                        TwoElections.class,
                        "two elections")
                .forEach((bean, message) -> assertThatThrownBy(() -> instances.start("", bean))
                        .isInstanceOf(MandateConfigurationException.class)
                        .hasMessageContaining(message));
    }

    @Test
    void annotationsThatCannotWorkStopTheStart() {
        Map.of(
                        Final.class,
                        "static or final",
                        AtStart.class,
                        "on all instances",
                        Runner.class,
                        "before a leader is known",
                        StartsByItself.class,
                        "isAutoStartup",
                        TwoTimes.class,
                        "exactly one",
                        Everywhere.class,
                        "outside of its term",
                        Argument.class,
                        "Argument.work",
                        Never.class,
                        "No day matches")
                .forEach((bean, message) -> assertThatThrownBy(() -> instances.start("", bean))
                        .isInstanceOf(MandateConfigurationException.class)
                        .hasMessageContaining(message));
        assertThatThrownBy(() -> instances.start("mandate.election=", Methods.class))
                .hasMessageContaining("spring.application.name");
        assertThatThrownBy(() -> instances.start("", Hidden.class).getBean("late"))
                .hasMessageContaining("too late");
    }
}
