package io.mandate.spring.boot.console;

import io.mandate.console.page.ConsoleFiles;
import io.mandate.console.store.Refusal;
import io.mandate.console.store.StoreConsole;
import io.mandate.console.view.Fields;
import io.mandate.console.view.Query;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.util.MimeType;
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
    private final boolean allowsActions;

    ApplicationConsole(ApplicationStore store, boolean allowsActions) {
        this.console = new StoreConsole(store, store::names, allowsActions);
        this.allowsActions = allowsActions;
    }

    /** Serves the page, or what the page asks for. The page holds no data, so a link from anywhere may open it. */
    WebEndpointResponse<byte[]> read(Exchange exchange) {
        return switch (exchange.parameter("ask")) {
            case "view" ->
                data(
                        exchange,
                        () -> console.view(
                                0,
                                exchange.parameter("section"),
                                new Query(exchange.parameter("key"), exchange.parameter("name"))));
            case "csrf" -> data(exchange, () -> exchange.csrf().get().json());
            default ->
                respond(
                        exchange,
                        WebEndpointResponse.STATUS_OK,
                        ConsoleFiles.page(HtmlUtils.htmlEscape("./" + lastSegment(exchange))));
        };
    }

    /** The page's URLs are relative to its last segment, so they hold behind a proxy that adds a prefix. */
    private static String lastSegment(Exchange exchange) {
        String path = exchange.uri().getRawPath().replaceFirst("/$", "");
        return path.substring(path.lastIndexOf('/') + 1).replaceFirst(";.*", "");
    }

    /** Serves a file of the page, and leads from a trailing slash to the page. */
    WebEndpointResponse<byte[]> part(Exchange exchange, String... segments) {
        String name = String.join("/", segments);
        if (name.isEmpty()) {
            exchange.responseHeaders().accept("Location", "../" + lastSegment(exchange));
            return new WebEndpointResponse<>(HttpURLConnection.HTTP_SEE_OTHER);
        }
        return ConsoleFiles.part(name)
                .map(file -> respond(exchange, WebEndpointResponse.STATUS_OK, file))
                .orElseGet(() -> new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND));
    }

    WebEndpointResponse<byte[]> steer(Exchange exchange, String election, String job, String action) {
        return data(exchange, () -> {
            if (!allowsActions) {
                throw new Refusal(
                        Refusal.FORBIDDEN,
                        "this console only reads: set management.endpoint." + ID + ".access=unrestricted");
            }
            console.steer(0, election, job, action);
            return "{}";
        });
    }

    private static WebEndpointResponse<byte[]> data(Exchange exchange, Supplier<String> json) {
        try {
            exchange.requireOwnPage();
            return respond(exchange, WebEndpointResponse.STATUS_OK, json(json.get()));
        } catch (Refusal refused) {
            Fields error = new Fields().with("message", String.valueOf(refused.getMessage()));
            return respond(exchange, refused.status(), json(error.json()));
        }
    }

    private static ConsoleFiles.Content json(String text) {
        return new ConsoleFiles.Content(MimeTypeUtils.APPLICATION_JSON_VALUE, text);
    }

    /** By the header {@code Mandate-Console}, the page tells these answers from those of a login or a proxy. */
    private static WebEndpointResponse<byte[]> respond(Exchange exchange, int status, ConsoleFiles.Content body) {
        ConsoleFiles.HEADERS.forEach(exchange.responseHeaders());
        exchange.responseHeaders().accept("Mandate-Console", "1");
        return new WebEndpointResponse<>(
                body.text().getBytes(StandardCharsets.UTF_8), status, MimeType.valueOf(body.type()));
    }

    @Override
    public void close() {
        console.close();
    }
}
