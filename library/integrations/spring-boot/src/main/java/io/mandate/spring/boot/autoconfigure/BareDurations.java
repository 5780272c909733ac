package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.JobProperties;
import io.mandate.spring.boot.MandateConfigurationException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;

/** Spring Boot reads a duration without a unit in milliseconds, but {@code 30} is usually meant as seconds. */
final class BareDurations implements BindHandler {
    private static final Logger LOG = LoggerFactory.getLogger(BareDurations.class);

    /** None of the durations makes sense below so many milliseconds. */
    private static final long PLAUSIBLE_MILLIS_MIN = 100;

    private final List<String> refused = new ArrayList<>();

    private BareDurations() {}

    /** Refuses the numbers that cannot be milliseconds, and warns of the others. */
    static void check(Environment environment) {
        BareDurations found = new BareDurations();
        Map.of(
                        "mandate",
                        MandateProperties.class,
                        "mandate.store",
                        StoreProperties.class,
                        "mandate.guard",
                        GuardProperties.class,
                        "mandate.move",
                        MoveProperties.class,
                        "mandate.jobs",
                        JobProperties.class)
                .forEach((prefix, type) -> Binder.get(environment)
                        .bind(prefix, Bindable.of(type), new IgnoreTopLevelConverterNotFoundBindHandler(found)));
        if (!found.refused.isEmpty()) {
            throw new MandateConfigurationException(
                    "A duration without a unit is in milliseconds, which is too short for "
                            + String.join(", ", found.refused) + ".",
                    "Add the unit, as in 30s.");
        }
    }

    @Override
    public Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        ConfigurationProperty property = context.getConfigurationProperty();
        if (result instanceof Duration duration
                && !duration.isZero()
                && property != null
                && property.getName().equals(name)) {
            String text = String.valueOf(context.getBinder()
                            .bind(name, Bindable.of(String.class))
                            .orElse(""))
                    .strip();
            if (text.matches("\\d+") && duration.toMillis() < PLAUSIBLE_MILLIS_MIN) {
                refused.add(name + "=" + text);
            } else if (text.matches("\\d+")) {
                LOG.warn(
                        "duration-without-unit property={} value={} read-as={} remedy=\"add ms or s\"",
                        LogText.word(name),
                        LogText.word(text),
                        duration);
            }
        }
        return result;
    }
}
