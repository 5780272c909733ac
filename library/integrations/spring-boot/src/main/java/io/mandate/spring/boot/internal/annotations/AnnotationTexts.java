package io.mandate.spring.boot.internal.annotations;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.env.Environment;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * Resolves placeholders and SpEL in the string attributes of Mandate's annotations, as Spring does for
 * {@code @Scheduled}. It also parses durations. Thread-safe.
 */
public final class AnnotationTexts {
    private final ConfigurableBeanFactory beans;
    private final Map<String, String> resolved = new ConcurrentHashMap<>();

    public AnnotationTexts(ConfigurableBeanFactory beans) {
        this.beans = beans;
    }

    /**
     * Resolves placeholders and SpEL.
     *
     * @throws IllegalArgumentException if a placeholder has no value, or the expression fails
     */
    public String resolve(String text) {
        String known = resolved.get(text);
        if (known == null) {
            // Avoid computeIfAbsent: the expression may create a bean that calls this method again.
            known = evaluate(beans.getBean(Environment.class).resolveRequiredPlaceholders(text));
            resolved.put(text, known);
        }
        return known;
    }

    private String evaluate(String text) {
        try {
            return Objects.requireNonNullElse(new EmbeddedValueResolver(beans).resolveStringValue(text), "");
        } catch (BeansException failed) {
            throw new IllegalArgumentException(
                    "'" + text + "' cannot be evaluated: "
                            + failed.getMostSpecificCause().getMessage(),
                    failed);
        }
    }

    /**
     * Resolves a text, and parses it as a duration, which must have a unit. The result is empty for an empty text.
     *
     * @param attribute the name of the annotation's attribute, for error messages
     */
    public Optional<Duration> duration(String attribute, String text) {
        String value = resolve(text).strip();
        if (value.matches("0*[1-9]\\d*")) {
            throw new IllegalArgumentException(attribute + " '" + value + "' has no unit: write it as 30s or 1h30m");
        }
        return value.isEmpty() ? Optional.empty() : Optional.of(parse(attribute, value));
    }

    /** Parses a duration such as {@code 30s}, {@code 1h30m} or {@code PT90M}. A bare number means milliseconds. */
    public static Duration parse(String attribute, String value) {
        try {
            return DurationFormatterUtils.detectAndParse(value);
        } catch (IllegalArgumentException refused) {
            throw new IllegalArgumentException(
                    attribute + " '" + value + "' is not a duration: write it as 30s, 1h30m or PT90M", refused);
        }
    }
}
