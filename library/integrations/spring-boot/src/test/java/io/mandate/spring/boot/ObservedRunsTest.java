package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Run;
import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Tag("integration")
@Timeout(120)
class ObservedRunsTest {
    @AutoClose
    private final Instances instances = new Instances();

    static class Observer implements ObservationHandler<Observation.Context> {
        final List<Observation.Context> stopped = new CopyOnWriteArrayList<>();

        @Bean
        ObservationRegistry registry() {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(this);
            return registry;
        }

        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStop(Observation.Context context) {
            stopped.add(context);
        }

        static List<Observation.Context> await(ApplicationContext instance, int runs) {
            List<Observation.Context> stopped = instance.getBean(Observer.class).stopped;
            eventually(runs + " runs are observed", () -> stopped.size() >= runs);
            return stopped;
        }
    }

    private static Map<String, String> keysOf(Run run) {
        return Map.of(
                "mandate.job", "bill",
                "mandate.slot", run.slot().toString(),
                "mandate.token", Long.toString(run.term().token()));
    }

    static class Blocking {
        final CompletableFuture<Run> first = new CompletableFuture<>();
        final Map<String, String> logged = new HashMap<>();
        final ObservationRegistry registry;

        Blocking(ObservationRegistry registry) {
            this.registry = registry;
        }

        @LeaderScheduled(name = "bill", fixedRate = "100ms")
        void bill(Run run) throws IOException {
            if (!first.complete(run)) {
                throw new IOException("no printer");
            }
            logged.putAll(MDC.getCopyOfContextMap());
            Observation.start("query", registry).stop();
        }
    }

    @Test
    void aRunIsObservedAsThatOfScheduledAndHasItsKeysInTheMdc() {
        ApplicationContext instance = instances.start("", Observer.class, Blocking.class);
        List<Observation.Context> stopped = Observer.await(instance, 3);
        Blocking job = instance.getBean(Blocking.class);

        Observation.Context run = stopped.get(1);
        assertThat(run.getName()).isEqualTo("tasks.scheduled.execution");
        assertThat(run.getLowCardinalityKeyValues())
                .containsExactly(
                        KeyValue.of("code.function", "bill"),
                        KeyValue.of("code.namespace", Blocking.class.getCanonicalName()),
                        KeyValue.of("exception", "none"),
                        KeyValue.of("outcome", "SUCCESS"));
        assertThat(job.logged).isEqualTo(keysOf(job.first.join()));
        job.logged.forEach(
                (key, value) -> assertThat(run.getHighCardinalityKeyValues()).contains(KeyValue.of(key, value)));
        assertThat(stopped.get(0).getParentObservation())
                .extracting(parent -> parent.getContextView())
                .isSameAs(run);
        assertThat(stopped.get(2).getLowCardinalityKeyValues())
                .contains(KeyValue.of("exception", "IOException"), KeyValue.of("outcome", "ERROR"));
    }

    static class Reactive {
        final CompletableFuture<Run> first = new CompletableFuture<>();
        final Map<Object, Object> found = new HashMap<>();

        @LeaderScheduled(name = "bill", fixedDelay = "1d", initialDelay = "0s")
        Mono<Void> bill(Run run) {
            first.complete(run);
            return Mono.<Void>deferContextual(context -> {
                        context.forEach(found::put);
                        return Mono.error(new IOException("no printer"));
                    })
                    .subscribeOn(Schedulers.boundedElastic());
        }
    }

    @Test
    void aReactiveRunIsObservedUntilItsEndAndHasItsKeysInItsContext() {
        ApplicationContext instance = instances.start("", Observer.class, Reactive.class);
        Observation.Context run = Observer.await(instance, 1).get(0);
        Reactive job = instance.getBean(Reactive.class);

        assertThat(run.getError()).hasMessage("no printer");
        assertThat(job.found).containsAllEntriesOf(keysOf(job.first.join()));
        assertThat(job.found.get("micrometer.observation"))
                .isInstanceOfSatisfying(
                        Observation.class,
                        found -> assertThat(found.getContext()).isSameAs(run));
    }

    @Test
    void theMdcFollowsACoroutineToOtherThreads() {
        var seen = instances
                .start("", LoggingJob.class)
                .getBean(LoggingJob.class)
                .getSeen()
                .join();

        assertThat(seen.getSecond()).isEqualTo(keysOf(seen.getFirst()));
    }
}
