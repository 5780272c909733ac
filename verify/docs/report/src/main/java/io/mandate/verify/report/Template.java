package io.mandate.verify.report;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of a generated page, with places of the form <code>{{name}}</code> for what is computed. */
public record Template(String text) {
    private static final Pattern PLACE = Pattern.compile("\\{\\{([\\w-]+)}}");

    /** Reads a resource, as {@link Class#getResourceAsStream} finds it. */
    public static Template of(Class<?> owner, String resource) throws IOException {
        try (InputStream bytes = Objects.requireNonNull(owner.getResourceAsStream(resource), resource)) {
            return new Template(new String(bytes.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Returns the page, in which each place has the value of its name, and no blank line follows another. */
    public String fill(Map<String, ?> values) {
        String page = PLACE.matcher(text).replaceAll(place -> {
            Object value = Objects.requireNonNull(values.get(place.group(1)), "no value for " + place.group());
            return Matcher.quoteReplacement(value.toString());
        });
        return page.replaceAll("\n{3,}", "\n\n").strip() + "\n";
    }
}
