package io.mandate.spring.boot.test;

import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.testkit.PausableStore;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/**
 * Defines the beans that {@link AutoConfigureMandate} adds to a test: an in-memory store that replaces the
 * application's store, and the {@link TestLeadership} that controls it.
 */
@AutoConfiguration(before = MandateAutoConfiguration.class)
class TestStoreConfiguration implements DisposableBean {
    private final ContextStore memory = new ContextStore();

    @Bean
    @Primary
    PausableStore mandateTestStore() {
        return new PausableStore(memory.connect());
    }

    @Bean
    CachedContext mandateCachedContext(ObjectProvider<ApplicationCandidates> candidates) {
        return new CachedContext(candidates::getObject);
    }

    @Bean
    TestLeadership mandateTestLeadership(
            PausableStore ofApplication, ApplicationCandidates candidates, CachedContext context) {
        return new TestLeadership(memory, ofApplication, candidates, context);
    }

    @Override
    public void destroy() {
        memory.close();
    }
}
