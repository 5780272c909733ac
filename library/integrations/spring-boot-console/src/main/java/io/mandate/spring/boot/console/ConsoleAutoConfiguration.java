package io.mandate.spring.boot.console;

import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.util.List;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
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
@ConditionalOnAvailableEndpoint(
        endpoint = ConsoleAutoConfiguration.EitherEndpoint.class,
        exposure = EndpointExposure.WEB)
public class ConsoleAutoConfiguration {
    /** Stands for both endpoints in the condition, which cannot name either: the application may lack that stack. */
    @WebEndpoint(id = ApplicationConsole.ID, defaultAccess = Access.READ_ONLY)
    interface EitherEndpoint {}

    @Bean
    static JoinedElections mandateJoinedElections() {
        return new JoinedElections();
    }

    @Bean
    ApplicationConsole mandateConsole(
            LeaseStore store,
            ApplicationCandidates candidates,
            JoinedElections joined,
            ListableBeanFactory beans,
            Environment environment) {
        List<String> further = Binder.get(environment)
                .bind(ApplicationStore.NAMES, Bindable.listOf(String.class))
                .orElseGet(List::of);
        return new ApplicationConsole(
                new ApplicationStore(store, candidates, joined, further),
                OutboxSection.in(beans),
                allowsActions(environment));
    }

    /** Spring Boot's resolver would also take {@code enabled=true} for unrestricted access, which nobody expects. */
    private static boolean allowsActions(Environment environment) {
        String all = "unrestricted";
        String byDefault = environment.getProperty("management.endpoints.access.default", "read-only");
        String own = environment.getProperty("management.endpoint." + ApplicationConsole.ID + ".access", byDefault);
        return all.equalsIgnoreCase(own)
                && all.equalsIgnoreCase(environment.getProperty("management.endpoints.access.max-permitted", all));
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
