package io.mandate.spring.boot.console;

import io.mandate.console.store.Refusal;
import io.mandate.console.view.Fields;
import java.net.URI;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parts of an HTTP request that the console needs, independent of Spring MVC and WebFlux.
 *
 * @param uri the request's URI as the application sees it, after it has applied the forwarded headers that it trusts
 * @param csrf supplies the header name and the token that Spring Security expects of an action, if any; may block
 * @param isOpenOnLoopback whether the request has arrived on loopback, and without a login; may block
 */
record Exchange(
        URI uri,
        Function<String, @Nullable String> headers,
        Function<String, @Nullable String> parameters,
        Supplier<Fields> csrf,
        BooleanSupplier isOpenOnLoopback) {
    /** Hosts that no foreign name server can point at this machine. */
    private static final Pattern LITERAL_HOST = Pattern.compile("(?i)(localhost|[\\d.]+|\\[[\\p{XDigit}:.]+])(:\\d+)?");

    String parameter(String name) {
        return Objects.requireNonNullElse(parameters.apply(name), "");
    }

    /**
     * Rejects cross-origin requests, even if the application's CORS rules allow them. {@code Sec-Fetch-Site} also works
     * behind a proxy that changes the host, but browsers send it only to HTTPS and localhost.
     */
    void requireOwnPage() {
        String site = headers.apply("Sec-Fetch-Site");
        String origin = headers.apply("Origin");
        boolean isOwn =
                site != null ? site.equals("same-origin") || site.equals("none") : origin == null || isOwn(origin);
        if (!isOwn) {
            throw new Refusal(
                    Refusal.FORBIDDEN,
                    "the request is from a page of another origin: open the console itself. Behind a proxy, pass the"
                            + " Host header on with its port ($http_host in nginx), or set"
                            + " server.forward-headers-strategy");
        }
        // A page can point its own name at this machine (DNS rebinding), but only over plain HTTP, where that header is
        // missing.
        String host = Objects.requireNonNullElse(headers.apply("Host"), "localhost");
        if (site == null && !LITERAL_HOST.matcher(host).matches() && isOpenOnLoopback.getAsBoolean()) {
            throw new Refusal(
                    Refusal.FORBIDDEN,
                    "on loopback and without a login, the console obeys no host name, which any page could"
                            + " have pointed here: open it at localhost or by HTTPS, or require a login");
        }
    }

    private boolean isOwn(String origin) {
        String host = origin.replaceFirst("^https?://", "");
        return host.equalsIgnoreCase(headers.apply("Host")) || host.equalsIgnoreCase(uri.getRawAuthority());
    }
}
