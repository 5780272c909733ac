package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.spring.boot.Elections;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.properties.JobSettings;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Defines the beans that move the application's elections to another store or name, as {@code mandate.move.*}
 * specifies.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "mandate.enabled", matchIfMissing = true)
class MoveConfiguration {
    /**
     * Creates the bean that makes the move. It looks {@link Elections} up lazily, because that bean depends on this
     * one.
     */
    @Bean
    MoveAtStart mandateMove(
            MoveProperties move,
            MandateProperties properties,
            JobSettings jobs,
            ObjectProvider<Elections> elections,
            ConfigurableApplicationContext context) {
        return new MoveAtStart(
                move,
                new MovedNames(move, properties.defaultElection(context.getEnvironment()), context.getBeanFactory()),
                name -> elections.getObject().named(name),
                () -> context.getBean(LeaseStore.class),
                Objects.requireNonNullElse(move.spread(), jobs.spread()),
                from -> StoreConfiguration.openForMove("mandate.move.from", from, context));
    }

    @Bean
    @Nullable
    NextStore mandateNextStore(
            MoveProperties move,
            MandateProperties properties,
            LeaseStore store,
            ElectionRuntime runtime,
            ConfigurableApplicationContext context) {
        StoreProperties to = move.to();
        if (to == null) {
            return null;
        }
        try {
            LeaseStore next = StoreConfiguration.openForMove("mandate.move.to", to, context);
            try {
                ElectionBuilder inNext = properties
                        .describe(next, "mandate/move")
                        .runtime(runtime)
                        .shutdownHook(false);
                // Validate the TTLs now: an unsupported TTL must fail this start, not the elections during the move.
                inNext.lock().close();
                properties
                        .elections()
                        .keySet()
                        .forEach(name -> properties
                                .describe(next, name)
                                .runtime(runtime)
                                .lock()
                                .close());
                return new NextStore(store, next, inNext);
            } catch (RuntimeException refused) {
                next.close();
                throw refused;
            }
        } catch (IllegalArgumentException | StoreException refused) {
            throw new MandateConfigurationException(refused, "Check the properties mandate.move.to.*.");
        }
    }
}
