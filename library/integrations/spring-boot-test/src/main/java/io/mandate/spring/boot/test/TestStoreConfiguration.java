package io.mandate.spring.boot.test;

import io.mandate.spring.boot.ApplicationCandidates;
import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.PausableStore;
import io.mandate.testkit.SimulatedStore;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/** The beans of {@link AutoConfigureMandate}. */
@AutoConfiguration(before = MandateAutoConfiguration.class)
class TestStoreConfiguration implements DisposableBean {
    private final InMemoryStore memory = SimulatedStore.inMemory();

    @Bean
    @Primary
    PausableStore mandateTestStore() {
        return new PausableStore(memory.connect());
    }

    @Bean
    TestLeadership mandateTestLeadership(PausableStore ofApplication, ApplicationCandidates candidates) {
        return new TestLeadership(memory, ofApplication, candidates);
    }

    @Override
    public void destroy() {
        memory.close();
    }
}
