package io.mandate.console.page;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Loads the static files of the web console (HTML, CSS and scripts) from the class path. They contain no data from the
 * store, so they can be served without authentication.
 *
 * @apiNote For integrations.
 */
public final class ConsoleFiles {
    /** The content security policy of the page: nothing from other hosts, no inline script, and no frame around it. */
    public static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /** The HTTP headers of every response that the console sends. */
    public static final Map<String, String> HEADERS =
            Map.of("Content-Security-Policy", POLICY, "X-Content-Type-Options", "nosniff", "Cache-Control", "no-store");

    private static final String INDEX = "index.html";
    private static final List<String> PARTS = List.of(
            "console.css",
            "icon.svg",
            "main.js",
            "stream.js",
            "elements.js",
            "sections.js",
            "history.js",
            "jobs.js",
            "runs.js",
            "progress.js",
            "steering.js",
            "application.js",
            "outbox.js",
            "map.js");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

    /** The kind of program that serves the console. The page hides the sections that this program does not offer. */
    public enum Host {
        NODE,
        COMMAND,
        APPLICATION
    }

    /** A file with its content type. */
    public record Content(String type, String text) {}

    private ConsoleFiles() {}

    /** Returns a map from each URL path to the name of the file that is served there. */
    public static Map<String, String> byPath() {
        Map<String, String> names = new HashMap<>(Map.of("/console", INDEX, "/console/", INDEX));
        PARTS.forEach(name -> names.put("/console/" + name, name));
        return names;
    }

    /** Reads one of the files, which blocks. */
    public static Content read(String name, Host host) {
        return read(name, host, "/console");
    }

    /**
     * Reads the HTML page for a console that an application serves.
     *
     * @param base the URL below which the application serves the page's {@linkplain #part parts}, escaped for HTML
     */
    public static Content page(String base) {
        return read(INDEX, Host.APPLICATION, base);
    }

    /** Reads a file that the page loads; empty for any other name. */
    public static Optional<Content> part(String name) {
        return Optional.of(name).filter(PARTS::contains).map(known -> read(known, Host.APPLICATION));
    }

    private static Content read(String name, Host host, String base) {
        try (InputStream file = Objects.requireNonNull(ConsoleFiles.class.getResourceAsStream(name), name)) {
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            return new Content(
                    TYPES.get(name.substring(name.indexOf('.') + 1)) + "; charset=utf-8",
                    text.replace("{{host}}", host.name().toLowerCase(Locale.ROOT))
                            .replace("{{base}}", base));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
