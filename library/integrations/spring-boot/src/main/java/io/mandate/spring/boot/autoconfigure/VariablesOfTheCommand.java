package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.spi.TermText;
import io.mandate.election.spi.TermVariables;
import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Keeps the variables that {@code mandate lock} and {@code mandate run} give their child from counting as settings. An
 * instance that was restarted under a lock would otherwise join the election of that lock, and run every job beside the
 * others.
 */
final class VariablesOfTheCommand implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    private static final String SOURCE = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        MutablePropertySources sources = event.getEnvironment().getPropertySources();
        if (sources.get(SOURCE) instanceof SystemEnvironmentPropertySource found
                && found.getSource().containsKey(TermText.VARIABLE)) {
            Map<String, String> all = new HashMap<>();
            found.getSource().forEach((name, value) -> all.put(name, String.valueOf(value)));
            sources.replace(
                    SOURCE, new SystemEnvironmentPropertySource(SOURCE, new HashMap<>(TermVariables.without(all))));
            // A source of this kind binds no property by such names, but still resolves ${MANDATE_ELECTION}.
            all.keySet().retainAll(TermVariables.NAMES);
            sources.addLast(new MapPropertySource("mandateCommand", new HashMap<>(all)));
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
