package io.mandate.outbox.internal.spring;

import io.mandate.outbox.Outbox;
import io.micrometer.core.instrument.binder.MeterBinder;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * Gives an application an outbox on its only or primary data source. It is ordered last, to come after all that it
 * looks for.
 */
@AutoConfiguration
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(ConnectionHolder.class)
@EnableConfigurationProperties(OutboxProperties.class)
public class OutboxAutoConfiguration {
    @Bean
    @ConditionalOnBean(DataSource.class)
    @ConditionalOnMissingBean
    @DependsOnDatabaseInitialization
    Outbox mandateOutbox(
            DataSource source,
            PlatformTransactionManager manager,
            ListableBeanFactory beans,
            OutboxProperties properties) {
        return Outbox.on(source, JsonLibraries.of(beans))
                .transactions(new SpringTransactions(
                        source,
                        manager,
                        beans.getBeanProvider(ConfigurableTransactionManager.class).stream()
                                .toList()))
                .lease(properties.lease())
                .keysKept(properties.keysKept())
                .drainTimeout(properties.drainTimeout())
                .createTable(properties.createTable())
                .open();
    }

    @Bean
    @ConditionalOnBean(Outbox.class)
    Deliveries mandateOutboxDeliveries(
            Outbox outbox, ConfigurableListableBeanFactory beans, OutboxProperties properties) {
        return new Deliveries(outbox, new HandlerMethods(beans), properties.deliver());
    }

    /** Delivers from when all other beans have started until the first of them stops. */
    record Deliveries(Outbox outbox, HandlerMethods methods, boolean delivers)
            implements SmartInitializingSingleton, SmartLifecycle {
        @Override
        public void afterSingletonsInstantiated() {
            methods.addTo(outbox);
        }

        @Override
        public void start() {
            if (delivers) {
                outbox.start();
            }
        }

        @Override
        public void stop() {
            outbox.close();
        }

        @Override
        public boolean isRunning() {
            return outbox.isStarted();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Endpoint.class)
    @ConditionalOnBean(DataSource.class)
    static class Actuator {
        @Bean
        OutboxEndpoint mandateOutboxEndpoint(Outbox outbox) {
            return new OutboxEndpoint(outbox.admin());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    @ConditionalOnBean(DataSource.class)
    static class Meters {
        @Bean
        MeterBinder mandateOutboxMeters(ObjectProvider<Outbox> outbox) {
            return new OutboxMeters(() -> outbox.getObject().admin());
        }
    }
}
