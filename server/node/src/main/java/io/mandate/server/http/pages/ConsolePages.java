package io.mandate.server.http.pages;

import io.mandate.console.page.ConsoleFiles;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the static files of the web console. They need no authentication, because the page logs in through the API
 * like any other client.
 */
final class ConsolePages {
    private ConsolePages() {}

    static Map<String, Page> all() {
        Map<String, Page> pages = new HashMap<>();
        ConsoleFiles.byPath().forEach((path, name) -> pages.put(path, file(name)));
        return pages;
    }

    /**
     * A page that serves one static file. The file is read at the first request, off the event loop, and then cached.
     */
    private static Page file(String name) {
        CompletableFuture<String> asked = new CompletableFuture<>();
        CompletableFuture<Page.Response> response = asked.thenApplyAsync(ConsolePages::read);
        return query -> {
            asked.complete(name);
            return response;
        };
    }

    private static Page.Response read(String name) {
        ConsoleFiles.Content file = ConsoleFiles.read(name, ConsoleFiles.Host.NODE);
        return new Page.Response(200, file.type(), file.text());
    }
}
