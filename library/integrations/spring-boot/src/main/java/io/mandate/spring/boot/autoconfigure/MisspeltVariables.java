package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.spi.retry.LogText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;

/**
 * Warns of environment variables and system properties that look like misspelt {@code mandate.*} properties. Spring
 * Boot rejects unknown names only in other property sources. The {@code mandate} command and Kubernetes also set
 * {@code MANDATE_*} variables, so a name is reported only if it resembles a real property or starts with a known
 * section, such as {@code mandate.store}.
 */
final class MisspeltVariables {
    private static final Logger LOG = LoggerFactory.getLogger(MisspeltVariables.class);
    private static final String OURS = "mandate";

    private MisspeltVariables() {}

    /** @param known the names of all properties and sections */
    static void log(Environment environment, Set<String> known) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (!new UnboundElementsSourceFilter().apply(source)
                    && source.getUnderlyingSource() instanceof EnumerablePropertySource<?> variables) {
                for (String variable : variables.getPropertyNames()) {
                    warnIfMisspelt(variable, known);
                }
            }
        }
    }

    private static void warnIfMisspelt(String variable, Set<String> known) {
        String letters = letters(variable);
        if (!letters.startsWith(OURS)
                || letters.startsWith(OURS + "outbox")
                || known.stream().anyMatch(name -> letters(name).equals(letters))) {
            return;
        }
        String nearest = known.stream()
                .filter(name -> known.stream().noneMatch(inner -> inner.startsWith(name + ".")))
                .min(Comparator.comparingInt(name -> distance(letters(name), letters)))
                .orElseThrow();
        boolean close = distance(letters(nearest), letters) <= Math.max(1, (letters.length() - OURS.length()) / 4);
        if (close || variable.matches("(?i)mandate[._](elections|store|guard|jobs|methods|move)[._].+")) {
            String section = nearest.substring(0, nearest.lastIndexOf('.') + 1);
            List<String> others = known.stream()
                    .filter(name -> name.startsWith(section) && name.indexOf('.', section.length()) < 0)
                    .toList();
            LOG.warn(
                    "property-unknown name={} nearest={} known={}",
                    LogText.word(variable),
                    LogText.word(nearest),
                    LogText.word(others));
        }
    }

    /** Reduces a name to its lower-case letters, which all its spellings share. This also drops a list's index. */
    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
    }

    /** Returns the Levenshtein distance. */
    private static int distance(String one, String other) {
        int[] row = IntStream.rangeClosed(0, other.length()).toArray();
        for (int i = 0; i < one.length(); i++) {
            int diagonal = row[0]++;
            for (int j = 0; j < other.length(); j++) {
                int replaced = diagonal + (one.charAt(i) == other.charAt(j) ? 0 : 1);
                diagonal = row[j + 1];
                row[j + 1] = Math.min(replaced, Math.min(row[j], diagonal) + 1);
            }
        }
        return row[other.length()];
    }
}
