package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.spring.boot.internal.jdbc.GuardReports;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Registers Mandate's actuator endpoint and health indicator. Spring Boot 4 has moved the health types to another
 * package, so there is one indicator for Spring Boot 3 and one for Spring Boot 4.
 */
@Configuration(proxyBeanMethods = false)
class ActuatorConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
    static class Endpoints {
        @Bean
        @ConditionalOnAvailableEndpoint
        MandateEndpoint mandateEndpoint(LeaseStore store, ApplicationCandidates candidates, GuardReports guards) {
            return new MandateEndpoint(store, candidates, guards);
        }

        @Bean
        @ConditionalOnBean(MandateEndpoint.class)
        MandateWebExtension mandateWebExtension(MandateEndpoint endpoint) {
            return new MandateWebExtension(endpoint);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
    @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator("mandate")
    static class HealthOfBoot3 {
        @Bean
        @ConditionalOnMissingBean(name = "mandateHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator mandateHealthIndicator(
                LeaseStore store, ApplicationCandidates candidates) {
            return () -> {
                StoreHealth health = StoreHealth.of(store, candidates);
                return org.springframework.boot.actuate.health.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnEnabledHealthIndicator("mandate")
    static class HealthOfBoot4 {
        @Bean
        @ConditionalOnMissingBean(name = "mandateHealthIndicator")
        HealthIndicator mandateHealthIndicator(LeaseStore store, ApplicationCandidates candidates) {
            return () -> {
                StoreHealth health = StoreHealth.of(store, candidates);
                return Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }
}
