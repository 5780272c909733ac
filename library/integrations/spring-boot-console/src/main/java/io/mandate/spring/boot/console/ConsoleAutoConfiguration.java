package io.mandate.spring.boot.console;

import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.ApplicationCandidates;
import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import io.mandate.spring.boot.internal.EndpointAccess;
import java.util.List;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;

/** Adds the console's endpoint to a web application that exposes it. Otherwise it adds nothing. */
@AutoConfiguration(after = MandateAutoConfiguration.class)
@ConditionalOnBean(ApplicationCandidates.class)
@ConditionalOnWebApplication
@ConditionalOnAvailableEndpoint(endpoint = EitherEndpoint.class, exposure = EndpointExposure.WEB)
public class ConsoleAutoConfiguration {
    @Bean
    static JoinedElections mandateJoinedElections() {
        return new JoinedElections();
    }

    @Bean
    ApplicationConsole mandateConsole(
            LeaseStore store, ApplicationCandidates candidates, JoinedElections joined, Environment environment) {
        List<String> further = Binder.get(environment)
                .bind(ApplicationStore.NAMES, Bindable.listOf(String.class))
                .orElseGet(List::of);
        return new ApplicationConsole(
                new ApplicationStore(store, candidates, joined, further),
                EndpointAccess.allowsActions(ApplicationConsole.ID, environment));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Servlet {
        @Bean
        ServletEndpoint mandateConsoleEndpoint(ApplicationConsole console) {
            return new ServletEndpoint(console);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class Reactive {
        @Bean
        ReactiveEndpoint mandateConsoleEndpoint(ApplicationConsole console) {
            return new ReactiveEndpoint(console);
        }

        /**
         * Puts the exchange into Reactor's context, because the actuator does not pass request headers to an operation.
         */
        @Bean
        WebFilter mandateConsoleExchange() {
            return (exchange, chain) ->
                    chain.filter(exchange).contextWrite(all -> all.put(ServerWebExchange.class, exchange));
        }
    }
}
