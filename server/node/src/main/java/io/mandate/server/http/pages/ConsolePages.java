package io.mandate.server.http.pages;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The files of the console. They hold no data, so they need no user: the page logs in as every client does. */
final class ConsolePages {
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

    private ConsolePages() {}

    static Map<String, Page> all() {
        Map<String, Page> pages = new HashMap<>();
        Stream.of(
                        "console.css",
                        "icon.svg",
                        "main.js",
                        "stream.js",
                        "elements.js",
                        "sections.js",
                        "history.js",
                        "map.js")
                .forEach(name -> pages.put("/console/" + name, file(name)));
        Stream.of("/console", "/console/").forEach(path -> pages.put(path, file("index.html")));
        return pages;
    }

    /** Read at the first request, and not on the loop. */
    private static Page file(String name) {
        CompletableFuture<String> asked = new CompletableFuture<>();
        CompletableFuture<Page.Response> response = asked.thenApplyAsync(ConsolePages::read);
        return query -> {
            asked.complete(name);
            return response;
        };
    }

    private static Page.Response read(String name) {
        try (InputStream file =
                Objects.requireNonNull(ConsolePages.class.getResourceAsStream("console/" + name), name)) {
            return new Page.Response(
                    200,
                    TYPES.get(name.substring(name.indexOf('.') + 1)) + "; charset=utf-8",
                    new String(file.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
