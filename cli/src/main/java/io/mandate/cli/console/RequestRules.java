package io.mandate.cli.console;

import com.sun.net.httpserver.Headers;
import io.mandate.cli.exit.SettingException;
import io.mandate.console.store.Refusal;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which HTTP requests the console answers. The check of the Host header keeps out a page whose name was pointed
 * at this machine (DNS rebinding), and the check of the Origin header keeps out a page that posts here from elsewhere.
 * Thread-safe.
 */
public final class RequestRules {
    private static final int TOKEN_CHARS_MIN = 16;
    private static final int TOKEN_CHARS_MAX = 1_024;

    /** The description of a valid token, for messages. */
    public static final String TOKEN_FORM = "a token of " + TOKEN_CHARS_MIN + " to " + TOKEN_CHARS_MAX
            + " characters of ASCII without spaces, as 'openssl rand -hex 16' prints it";

    private static final Pattern TOKEN = Pattern.compile("[!-~]{" + TOKEN_CHARS_MIN + "," + TOKEN_CHARS_MAX + "}");
    private static final Pattern HOST = Pattern.compile("(\\[[0-9a-f:.]+]|[a-z0-9._-]+)(?::\\d{1,5})?");
    private static final String BEARER = "Bearer ";

    private final Set<String> hosts = new HashSet<>(List.of("localhost", "127.0.0.1", "[::1]"));
    private final Optional<Supplier<String>> token;

    /**
     * Rules for a console.
     *
     * @param hosts the names by which it is reached, beside the loopback names and its own address
     * @param token returns the present token; empty if none is needed
     */
    public RequestRules(List<String> hosts, Optional<Supplier<String>> token) {
        hosts.forEach(host -> this.hosts.add(nameOf(host)
                .orElseThrow(() -> new SettingException(
                        "'" + host + "' is no name of a host: write it as in console.example.org, without a scheme"))));
        this.token = token;
    }

    public static boolean isToken(String text) {
        return TOKEN.matcher(text).matches();
    }

    /**
     * Returns the host name without its port; empty if it is malformed. Ports are ignored, because a tunnel or a
     * container changes them.
     */
    private static Optional<String> nameOf(String host) {
        Matcher parts = HOST.matcher(host.toLowerCase(Locale.ROOT));
        return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
    }

    /**
     * Refuses a request whose Host or Origin header is not that of this console.
     *
     * @param local the address at which the request has arrived
     */
    void requireOwnPage(Headers headers, InetAddress local) {
        List<String> given = headers.getOrDefault("Host", List.of());
        String host = given.size() == 1 ? given.getFirst() : "";
        if (nameOf(host)
                .filter(name -> hosts.contains(name) || isLiteralOf(name, local))
                .isEmpty()) {
            throw new Refusal(
                    Refusal.FORBIDDEN,
                    "the Host of the request is not this console's: use its own address, or name the host with"
                            + " --allow-host");
        }
        for (String origin : headers.getOrDefault("Origin", List.of())) {
            if (!isOwn(origin, host, "same-origin".equals(headers.getFirst("Sec-Fetch-Site")))) {
                throw new Refusal(
                        Refusal.FORBIDDEN,
                        "the request for " + host + " is from a page of another origin: open the console itself. A"
                                + " proxy must pass the Host header on with its port; in nginx, that is $http_host"
                                + " and not $host");
            }
        }
    }

    /**
     * Whether the Origin header matches the Host header. If a proxy has dropped the port from the Host header, equal
     * names suffice, provided that the browser itself reports the request as same-origin.
     */
    private static boolean isOwn(String origin, String host, boolean isSameForBrowser) {
        String authority = origin.replaceFirst("(?i)^https?://", "");
        return !authority.equals(origin)
                && (authority.equalsIgnoreCase(host)
                        || (isSameForBrowser
                                && nameOf(authority)
                                        .filter(host::equalsIgnoreCase)
                                        .isPresent()));
    }

    private static boolean isLiteralOf(String name, InetAddress local) {
        return Arrays.equals(NetUtil.createByteArrayFromIpAddressString(name), local.getAddress());
    }

    void requireToken(Headers headers) {
        if (token.isEmpty()) {
            return;
        }
        String given = Objects.requireNonNullElse(headers.getFirst("Authorization"), "");
        given = given.startsWith(BEARER) ? given.substring(BEARER.length()) : given;
        // Compare in constant time: the duration depends only on the length of the given token.
        if (!MessageDigest.isEqual(
                given.getBytes(StandardCharsets.UTF_8), token.get().get().getBytes(StandardCharsets.UTF_8))) {
            throw new Refusal(
                    Refusal.UNAUTHORIZED,
                    given.isEmpty() ? "this console needs its token" : "that is not the token of this console");
        }
    }
}
