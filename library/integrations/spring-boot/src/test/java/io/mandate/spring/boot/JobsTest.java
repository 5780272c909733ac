package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Run;
import io.mandate.election.Term;
import io.mandate.micrometer.ElectionMetrics;
import io.mandate.spring.boot.Instances.Journal;
import io.mandate.spring.boot.autoconfigure.MandateEndpoint;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

@Tag("slow")
@Timeout(120)
class JobsTest {
    @AutoClose
    private final Instances instances = new Instances();

    static class Ticks {
        final List<Term> terms = new CopyOnWriteArrayList<>();

        @LeaderScheduled(name = "tick", fixedRate = "${rate:100ms}")
        void tick(Term term) {
            terms.add(term);
        }
    }

    @LeaderOnly
    static class Restricted extends Ticks {}

    private static void awaitRun(ApplicationContext instance) {
        List<Term> terms = instance.getBean(Ticks.class).terms;
        int before = terms.size();
        eventually("the job runs", () -> terms.size() > before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rate=-", "mandate.jobs.enabled=false"})
    void anInstanceWhoseJobIsOffDoesNotKeepItFromRunningWhateverItsPriority(String off) {
        ApplicationContext web = instances.leader("mandate.priority=9 " + off, Ticks.class);

        awaitRun(instances.start("", Ticks.class));

        assertThat(web.getBean(Ticks.class).terms).isEmpty();
    }

    @Test
    void anInstanceWithoutTheLeadersBeansHandsOverToOneThatHasThem() {
        instances.leader("");

        Journal.await(instances.start("", LeaderAnnotationsTest.Own.class), "start own");
    }

    static class Pager {
        @EventListener
        void page(LeadershipGainedEvent event) {}
    }

    static class LeadersPager {
        @LeaderOnly
        @EventListener
        void page(LeadershipLostEvent event) {}
    }

    @Test
    void moreListenersDecideOnlyAmongEqualPriorities() {
        instances.leader("", Ticks.class);
        awaitRun(instances.start("", Ticks.class, Pager.class, LeadersPager.class));

        awaitRun(instances.start("mandate.priority=100", Ticks.class));
    }

    @Test
    void oneMoreBeanOrMethodBeatsAPriority() {
        instances.leader("mandate.priority=100");

        instances.leader("mandate.priority=50", LeaderAnnotationsTest.Own.class);
        instances.leader("", LeaderAnnotationsTest.Own.class, LeaderAnnotationsTest.Methods.class);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aFollowerNamesItsLeaderOnlyWorkThatTheLeaderLacks(CapturedOutput log) {
        instances.leader("mandate.candidate=web", LeaderAnnotationsTest.Methods.class);
        instances.start("", LeaderAnnotationsTest.Migration.class);

        eventually(
                "it warns",
                () -> log.getAll()
                        .contains("leader-lacks-work election=shop leader=web"
                                + " work=[leaderAnnotationsTest.Migration.migrate]"));
    }

    @Test
    void aJobThatIsSpreadHasAnElectionOfItsOwn() {
        ApplicationContext instance = instances.start("mandate.jobs.spread=true", Ticks.class);
        awaitRun(instance);

        assertThat(instance.getBean(Ticks.class).terms.get(0).election()).isEqualTo("shop/jobs/tick");
        assertThatThrownBy(() -> instances.start("mandate.jobs.spread=true", Restricted.class))
                .isInstanceOf(MandateConfigurationException.class)
                .hasMessageContaining("Remove @LeaderOnly");
    }

    @Test
    void jobsCanWaitUntilTheApplicationIsReady() {
        ConfigurableApplicationContext instance = instances.leader("mandate.jobs.wait-for-ready=true", Ticks.class);
        LeaderSchedule job =
                instance.getBean(ApplicationCandidates.class).in("").schedules().get(0);
        assertThat(job.health().waitsFor()).contains("ready");

        instance.publishEvent(
                new ApplicationReadyEvent(new SpringApplication(), new String[0], instance, Duration.ZERO));

        awaitRun(instance);
    }

    static class Parameters {
        final CompletableFuture<List<Object>> first = new CompletableFuture<>();

        @LeaderScheduled(name = "bill", fixedRate = "100ms")
        void bill(Instant slot, Run run, Term term) {
            first.complete(List.of(run, term, slot));
        }
    }

    @Test
    void aJobMayTakeItsRunBesideItsTermAndItsSlot() {
        List<Object> given = instances
                .start("", Parameters.class)
                .getBean(Parameters.class)
                .first
                .join();

        Run run = (Run) given.get(0);
        assertThat(given).containsExactly(run, run.term(), run.slot());
        assertThat(run.operationId()).isEqualTo("job/bill/" + run.slot());
    }

    static class Forms {
        @LeaderScheduled(name = "spel", cron = "#{'0 30 ' + (1 + 1) + ' * * *'}", zone = "${zone:Europe/Berlin}")
        void spel() {}

        @LeaderScheduled(name = "five", cron = "30 2 * * *", zone = "UTC")
        void five() {}

        @LeaderScheduled(name = "macro", cron = "@midnight", zone = "UTC")
        void macro() {}

        @LeaderScheduled(name = "composite", fixedRate = "1h30m", timeLimit = "1m30s", lateTolerance = "PT5M")
        void composite() {}

        @LeaderScheduled(name = "first", fixedDelay = "1d", initialDelay = "0s")
        void first() {}
    }

    @Test
    void schedulesAreWrittenAsForScheduled() {
        instances.start("", Forms.class);
        Jobs jobs = Jobs.of(instances.store, "shop");

        List<JobStatus> all = eventually("all are stored", () -> jobs.list().join(), listed -> listed.size() == 5);

        assertThat(all)
                .extracting(JobStatus::schedule)
                .containsExactly(
                        "every PT1H30M",
                        "PT24H after each run",
                        "cron 30 2 * * * UTC",
                        "cron 0 0 0 * * * UTC",
                        "cron 0 30 2 * * * Europe/Berlin");
        eventually(
                "the first run is due at once",
                () -> jobs.status("first").join().runs() == 1);
    }

    static class Failing {
        @LeaderScheduled(name = "slow", fixedDelay = "1d", initialDelay = "0s", timeLimit = "10ms")
        void work() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    static class Meters {
        @Bean
        SimpleMeterRegistry registry(ElectionMetrics metrics) {
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            metrics.bindTo(registry);
            return registry;
        }
    }

    @Test
    void theActuatorOfAnyInstanceShowsAndSteersAJob() {
        ApplicationContext worker = instances.leader("", Failing.class, Meters.class);
        MandateEndpoint endpoint = instances
                .start("management.endpoints.web.exposure.include=mandate")
                .getBean(MandateEndpoint.class);
        eventually(
                "it shows the run",
                () -> endpoint.elections().toString(),
                report -> report.contains("result=TIMED_OUT"));

        assertThat(endpoint.steer("pause", "shop", "slow")).containsEntry("paused", true);
        endpoint.steer("run", "shop", "slow");

        SimpleMeterRegistry meters = worker.getBean(SimpleMeterRegistry.class);
        eventually(
                "both runs are counted",
                () -> meters.get("mandate.client.job.failures").counter().count() == 2);
        assertThat(endpoint.steer("resume", "shop", "slow")).containsEntry("paused", false);
        assertThatThrownBy(() -> endpoint.steer("run", "shop", "slo"))
                .isInstanceOf(InvalidEndpointRequestException.class)
                .hasMessageContaining("[slow]");
        eventually(
                "the history has both runs",
                () -> endpoint.history("history", "shop", "slow").toString(),
                text -> text.matches(".*number=2, requested=true.*number=1, requested=false.*"));
        assertThatThrownBy(() -> endpoint.history("history", "shop", "slo")).hasMessageContaining("[slow]");
        assertThatThrownBy(() -> endpoint.steer("stop", "shop", "slow")).hasMessageContaining("run, pause and resume");
    }

    @Test
    void anApplicationThatIsSwitchedOffStartsWithoutAStoreAndItsLocksWork() {
        Instances.runner()
                .withPropertyValues("mandate.enabled=false", "mandate.store.url=zookeeper://127.0.0.1:1")
                .withUserConfiguration(Ticks.class, WithLockTest.Orders.class)
                .run(context -> {
                    assertThat(context.getBean(ApplicationCandidates.class)
                                    .in("")
                                    .election())
                            .isEmpty();
                    assertThat(context.getBean(WithLockTest.Orders.class)
                                    .ship("7", CurrentTerm::get)
                                    .election())
                            .isEqualTo("order/7");
                });
    }
}
