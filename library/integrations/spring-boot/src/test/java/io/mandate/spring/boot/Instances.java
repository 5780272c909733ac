package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.PausableStore;
import io.mandate.testkit.SimulatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.EventListener;

/** Instances of an application, on one store in memory. */
final class Instances implements AutoCloseable {
    final InMemoryStore store = SimulatedStore.inMemory();
    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    /** Without the store. */
    static ApplicationContextRunner runner() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(MandateAutoConfiguration.class, AopAutoConfiguration.class))
                .withPropertyValues("spring.application.name=shop");
    }

    ConfigurableApplicationContext start(String properties, Class<?>... beans) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        ("spring.application.name=shop mandate.candidate=instance-" + started.size() + " " + properties)
                                .split(" "))
                .applyTo(context);
        context.registerBean(PausableStore.class, () -> new PausableStore(store.connect()));
        Stream.of(beans).forEach(context::register);
        context.register(Journal.class, AopAutoConfiguration.class, MandateAutoConfiguration.class);
        context.refresh();
        started.add(context);
        return context;
    }

    /** Starts an instance, and waits until it leads. */
    ConfigurableApplicationContext leader(String properties, Class<?>... beans) {
        ConfigurableApplicationContext leader = start(properties, beans);
        Journal.await(leader, "gained shop");
        return leader;
    }

    /** Ends a term at once, as a guard does that has seen a larger token. */
    static void supersede(Term term) {
        assertThatThrownBy(() -> new Fence(term.election(), Long.MAX_VALUE).admit("file", term))
                .isInstanceOf(StaleTokenException.class);
    }

    /** What has happened in an instance. */
    static final class Journal {
        final List<String> lines = new CopyOnWriteArrayList<>();

        @EventListener
        void gained(LeadershipGainedEvent event) {
            lines.add("gained " + event.term().election());
        }

        @EventListener
        void lost(LeadershipLostEvent event) {
            lines.add("lost " + event.reason());
        }

        static List<String> of(ApplicationContext instance) {
            return instance.getBean(Journal.class).lines;
        }

        static void await(ApplicationContext instance, String line) {
            eventually(line, () -> of(instance), all -> all.contains(line));
        }
    }

    @Override
    public void close() {
        started.forEach(ConfigurableApplicationContext::close);
        store.close();
    }
}
