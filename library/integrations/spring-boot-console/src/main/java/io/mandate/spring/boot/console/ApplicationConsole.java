package io.mandate.spring.boot.console;

import io.mandate.console.page.ConsoleFiles;
import io.mandate.console.store.Refusal;
import io.mandate.console.store.StoreConsole;
import io.mandate.console.view.Fields;
import io.mandate.console.view.Query;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.util.MimeTypeUtils;
import org.springframework.web.util.HtmlUtils;

/**
 * Handles the web console's HTTP requests inside a Spring Boot application, for both the servlet and the WebFlux
 * endpoint. The page, its data and its actions share one URL path, so that a security rule cannot protect the page and
 * miss the others. Methods block. Thread-safe.
 */
final class ApplicationConsole implements AutoCloseable {
    static final String ID = "mandateconsole";

    private final StoreConsole console;
    private final Optional<OutboxSection> outbox;
    private final boolean allowsActions;

    ApplicationConsole(ApplicationStore store, Optional<OutboxSection> outbox, boolean allowsActions) {
        this.outbox = outbox;
        this.console = new StoreConsole(store, store::names, allowsActions);
        this.allowsActions = allowsActions;
    }

    /**
     * Serves the page, or the data that the page requests. The page itself holds no data, so a link from any site may
     * open it.
     */
    Answer read(Exchange exchange) {
        return switch (exchange.parameter("ask")) {
            case "view" ->
                data(
                        exchange,
                        () -> view(
                                exchange.parameter("section"),
                                new Query(exchange.parameter("key"), exchange.parameter("name"))));
            case "sections" ->
                data(
                        exchange,
                        () -> new Fields().with("outbox", outbox.isPresent()).json());
            case "csrf" -> data(exchange, () -> exchange.csrf().get().json());
            default ->
                respond(
                        HttpURLConnection.HTTP_OK,
                        ConsoleFiles.page(HtmlUtils.htmlEscape("./" + lastSegment(exchange))));
        };
    }

    private String view(String section, Query query) {
        return section.equals("OUTBOX")
                ? outbox().view(query.prefix(), allowsActions)
                : console.view(0, section, query);
    }

    private OutboxSection outbox() {
        return outbox.orElseThrow(() -> new Refusal(Refusal.NOT_FOUND, "this application has no outbox"));
    }

    /**
     * Returns the last segment of the request's path. The page's URLs are relative to it, so that they work behind a
     * proxy that adds a prefix.
     */
    private static String lastSegment(Exchange exchange) {
        String path = exchange.uri().getRawPath().replaceFirst("/$", "");
        return path.substring(path.lastIndexOf('/') + 1).replaceFirst(";.*", "");
    }

    /** Serves one of the page's static files, or redirects to the page if the path only has a trailing slash. */
    Answer part(Exchange exchange, String... segments) {
        String name = String.join("/", segments);
        if (name.isEmpty()) {
            return new Answer(HttpURLConnection.HTTP_SEE_OTHER, Map.of("Location", "../" + lastSegment(exchange)), "");
        }
        return ConsoleFiles.part(name)
                .map(file -> respond(HttpURLConnection.HTTP_OK, file))
                .orElseGet(() -> new Answer(HttpURLConnection.HTTP_NOT_FOUND, Map.of(), ""));
    }

    Answer steer(Exchange exchange, String election, String job, String action) {
        return data(exchange, () -> {
            if (!allowsActions) {
                throw new Refusal(
                        Refusal.FORBIDDEN,
                        "this console only reads: set management.endpoint." + ID + ".access=unrestricted");
            }
            if (action.endsWith("_MESSAGE")) {
                outbox().decide(job, action);
            } else {
                console.steer(0, election, job, action);
            }
            return "{}";
        });
    }

    private static Answer data(Exchange exchange, Supplier<String> json) {
        try {
            exchange.requireOwnPage();
            return respond(HttpURLConnection.HTTP_OK, json(json.get()));
        } catch (Refusal refused) {
            Fields error = new Fields().with("message", String.valueOf(refused.getMessage()));
            return respond(refused.status(), json(error.json()));
        }
    }

    private static ConsoleFiles.Content json(String text) {
        return new ConsoleFiles.Content(MimeTypeUtils.APPLICATION_JSON_VALUE, text);
    }

    /**
     * Builds a response. The header {@code Mandate-Console} lets the page distinguish it from a response of a login
     * page or a proxy.
     */
    private static Answer respond(int status, ConsoleFiles.Content body) {
        Map<String, String> headers = new HashMap<>(ConsoleFiles.HEADERS);
        headers.put("Mandate-Console", "1");
        headers.put("Content-Type", body.type());
        return new Answer(status, headers, body.text());
    }

    @Override
    public void close() {
        console.close();
    }
}
