package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.properties.CompositeDurations;
import io.mandate.spring.boot.internal.properties.JobSettings;
import io.mandate.spring.boot.internal.properties.MethodProperties;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationContext;
import org.springframework.util.StringUtils;

/**
 * Examines the properties {@code mandate.*} at startup. It refuses a duration without a unit, and an unresolved
 * placeholder in the name of the election or the store. It only warns of properties that are ignored, and of misspelt
 * environment variables and system properties, because profiles and hosts share settings.
 */
final class PropertyChecks implements BindHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PropertyChecks.class);

    private static final Map<String, Class<?>> SECTIONS = Map.of(
            "mandate",
            MandateProperties.class,
            "mandate.store",
            StoreProperties.class,
            "mandate.guard",
            GuardProperties.class,
            "mandate.methods",
            MethodProperties.class,
            "mandate.move",
            MoveProperties.class,
            JobSettings.PREFIX,
            JobSettings.class);

    /** The names that the binder has asked for. */
    private final Set<String> known = new TreeSet<>();

    /** The values of the properties that are set. */
    private final Map<String, Object> given = new TreeMap<>();

    private final Set<String> unresolved = new TreeSet<>();
    private final Map<String, String> bare = new TreeMap<>();
    private final ConfigurableBeanFactory beans;

    private PropertyChecks(ConfigurableBeanFactory beans) {
        this.beans = beans;
    }

    static void check(ApplicationContext context) {
        PropertyChecks found = new PropertyChecks((ConfigurableBeanFactory) context.getAutowireCapableBeanFactory());
        BindHandler handler = new CompositeDurations(new IgnoreTopLevelConverterNotFoundBindHandler(found));
        SECTIONS.forEach(
                (prefix, type) -> Binder.get(context.getEnvironment()).bind(prefix, Bindable.of(type), handler));
        found.requireUnits();
        if (MandateProperties.isEnabled(context.getEnvironment())) {
            found.requireResolved(context.getBeanNamesForType(StoreProperties.class, false, false).length > 0);
        }
        found.warnOfIdleSections(context);
        List<String> outside = context.getBeansOfType(JobSettings.class).values().stream()
                .flatMap(jobs -> jobs.namesOutside(context.getEnvironment()).stream())
                .toList();
        if (!outside.isEmpty()) {
            warn(outside, "they must be in the Environment");
        }
        MisspeltVariables.log(context.getEnvironment(), found.known);
    }

    @Override
    public <T> Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        known.add(name.toString());
        return target;
    }

    @Override
    public Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        ConfigurationProperty property = context.getConfigurationProperty();
        if (property != null && property.getName().equals(name)) {
            given.put(name.toString(), result);
            if (result instanceof String text && isUnresolved(text)) {
                unresolved.add(name.toString());
            } else if (result instanceof Duration duration && !duration.isZero()) {
                String text = CompositeDurations.textOf(name, context);
                if (text.matches("\\d+") && !text.endsWith("000")) {
                    bare.put(name.toString(), text);
                }
            }
        }
        return result;
    }

    /** A {@code PropertySourcesPlaceholderConfigurer} can resolve what the environment cannot. */
    private boolean isUnresolved(String text) {
        try {
            return text.contains("${")
                    && String.valueOf(beans.resolveEmbeddedValue(text)).contains("${");
        } catch (IllegalArgumentException unresolvable) {
            return true;
        }
    }

    /** Spring Boot reads a bare number as milliseconds, but {@code 30} usually means seconds. Whole thousands pass. */
    private void requireUnits() {
        bare.entrySet().stream().findFirst().ifPresent(property -> {
            throw new MandateConfigurationException(
                    "The duration " + property.getKey() + "=" + property.getValue() + " has no unit.",
                    "Write " + property.getValue() + "s, or " + property.getValue()
                            + "ms for what it has meant until now.");
        });
    }

    /** The value is not shown, because a store's address can have a password. */
    private void requireResolved(boolean usesStoreProperties) {
        unresolved.stream()
                .filter(name -> name.equals("mandate.election")
                        || name.startsWith("mandate.move.")
                        || (usesStoreProperties && name.startsWith("mandate.store.")))
                .findFirst()
                .ifPresent(name -> {
                    throw new MandateConfigurationException(
                            "The property " + name
                                    + " has an unresolved placeholder, so this instance could lead beside the others.",
                            "Set its variable, or give it a default.");
                });
    }

    private void warnOfIdleSections(ApplicationContext context) {
        if (context.getBeanNamesForType(StoreProperties.class, false, false).length == 0) {
            warnOfIgnored("mandate.store.", "a LeaseStore bean is the store");
        } else {
            boolean embedded = requireFor("mandate.store.embedded.", "data-dir");
            boolean mongodb = requireFor("mandate.store.mongodb.", "database");
            String url = String.valueOf(given.getOrDefault("mandate.store.url", "jdbc:"));
            if (embedded || mongodb || !StringUtils.startsWithIgnoreCase(url, "jdbc:")) {
                warnOfIgnored("mandate.store.jdbc.", "the store is in no SQL database");
            }
        }
        if (context.getBeanNamesForType(GuardProperties.class, false, false).length == 0) {
            warnOfIgnored("mandate.guard.", "spring-jdbc is not on the class path");
        }
        if (given.keySet().stream().noneMatch(name -> name.startsWith("mandate.move.to."))) {
            requireFor("mandate.move.", "name");
        }
    }

    /**
     * Returns whether the property that enables a section is set. If it is not, this method warns that the section's
     * other properties are ignored.
     */
    private boolean requireFor(String section, String property) {
        boolean set = given.containsKey(section + property);
        if (!set) {
            warnOfIgnored(section, section + property + " is not set");
        }
        return set;
    }

    private void warnOfIgnored(String section, String cause) {
        List<String> ignored =
                given.keySet().stream().filter(name -> name.startsWith(section)).toList();
        if (!ignored.isEmpty()) {
            warn(ignored, cause);
        }
    }

    private static void warn(List<String> ignored, String cause) {
        LOG.warn("properties-ignored names={} cause=\"{}\"", LogText.word(ignored), cause);
    }
}
