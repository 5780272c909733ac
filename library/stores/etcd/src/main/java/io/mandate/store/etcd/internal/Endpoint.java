package io.mandate.store.etcd.internal;

import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.mandate.store.etcd.EtcdOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of one member of a Mandate or etcd cluster.
 *
 * <p>The accepted forms are those of etcdctl: {@code host:port}, {@code http://host:port} and
 * {@code https://host:port}. Write an IPv6 address in brackets ({@code [::1]:2379}), and its zone after {@code %} or
 * {@code %25} ({@code [fe80::1%eth0]:2379}). Scheme and host are case-insensitive, a trailing slash is allowed, and the
 * port is required.
 *
 * @param host a host name or an IP address; an IPv6 address has no brackets here
 * @param port the port, from 1 to 65535
 * @param encrypted whether to use TLS, by default with the CAs that the JVM trusts
 */
public record Endpoint(String host, int port, boolean encrypted) {
    private static final int PORT_MAX = 65_535;

    /** The maximum length of an endpoint, which exceeds that of the longest DNS name (RFC 1035 §2.3.4). */
    private static final int LENGTH_MAX = 300;

    private static final String EXAMPLE = "write host:port, for instance 127.0.0.1:2379";
    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*)://(.*)");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]+");
    private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9._~-]+");
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[[^\\]]*\\]|[^:\\[\\]]*):(.*)");

    /**
     * The interval of keepalive pings. This is the shortest that gRPC allows; it silently raises a shorter one. etcd
     * closes connections that ping more often than every 5 seconds, or while no call is in flight.
     */
    private static final int PING_SECONDS = 10;

    private static final int PING_ANSWER_SECONDS_MAX = 3;

    /**
     * Creates an endpoint, and converts the host to lower case.
     *
     * @throws IllegalArgumentException if the host is malformed or the port is out of range
     */
    public Endpoint {
        String problem = problemOf(host);
        if (problem != null) {
            throw new IllegalArgumentException("host '" + host + "' " + problem);
        }
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("port " + port + " is not between 1 and " + PORT_MAX);
        }
        int zone = host.indexOf('%');
        // Keep the case of an IPv6 zone, because interface names are case-sensitive.
        host = zone < 0
                ? host.toLowerCase(Locale.ROOT)
                : host.substring(0, zone).toLowerCase(Locale.ROOT) + host.substring(zone);
    }

    /**
     * Parses the endpoints of one cluster. Each string holds one endpoint or a comma-separated list. Whitespace, empty
     * entries and duplicates are ignored. An endpoint without a scheme inherits the scheme of the preceding endpoint in
     * the same string.
     *
     * @throws IllegalArgumentException if there is no endpoint, if there are more than
     *     {@value EtcdOptions#ENDPOINTS_MAX}, or if an endpoint is malformed
     */
    public static List<Endpoint> parseAll(List<String> texts) {
        // Remove duplicates by URL rather than by Endpoint. The first hashCode call on a record in a JVM generates
        // classes, which would delay a short-lived command.
        Map<String, Endpoint> endpoints = new LinkedHashMap<>();
        for (String text : texts) {
            boolean encrypted = false;
            for (String part : text.split(",", -1)) {
                if (!part.isBlank()) {
                    Endpoint endpoint = parse(part);
                    encrypted = part.contains("://") ? endpoint.encrypted : encrypted;
                    Endpoint complete = new Endpoint(endpoint.host, endpoint.port, encrypted);
                    endpoints.put(complete.toString(), complete);
                }
            }
        }
        if (endpoints.isEmpty() || endpoints.size() > EtcdOptions.ENDPOINTS_MAX) {
            throw new IllegalArgumentException(
                    endpoints.size() + " endpoints are not between 1 and " + EtcdOptions.ENDPOINTS_MAX
                            + ": name the members of one cluster, host:port, with commas between them");
        }
        return new ArrayList<>(endpoints.values());
    }

    /**
     * Parses one endpoint, ignoring surrounding whitespace.
     *
     * @throws IllegalArgumentException if the endpoint is malformed; the message shows the correct form
     */
    public static Endpoint parse(String text) {
        String rest = text.strip();
        if (rest.length() > LENGTH_MAX) {
            throw wrong(rest.substring(0, 40) + "...", "is longer than " + LENGTH_MAX + " characters: " + EXAMPLE);
        }
        String endpoint = rest;
        boolean encrypted = false;
        Matcher scheme = SCHEME.matcher(rest);
        if (scheme.matches()) {
            encrypted = isEncrypted(endpoint, scheme.group(1).toLowerCase(Locale.ROOT));
            rest = scheme.group(2);
        }
        if (rest.endsWith("/")) {
            rest = rest.substring(0, rest.length() - 1);
        }
        if (rest.contains("@")) {
            // The message must not show credentials.
            throw wrong(
                    "..." + rest.substring(rest.lastIndexOf('@')),
                    "has credentials, which are not used: leave out what is before the @");
        }
        if (rest.contains("/") || rest.contains("?") || rest.contains("#")) {
            throw wrong(endpoint, "has a path: leave out what is after host:port");
        }
        Matcher hostAndPort = HOST_AND_PORT.matcher(rest);
        if (!hostAndPort.matches()) {
            throw wrong(endpoint, "is not of the form host:port: write " + withPort(rest));
        }
        String host = unbracketed(hostAndPort.group(1));
        String port = hostAndPort.group(2);
        if (port.contains(":") || (host.contains(":") != rest.startsWith("["))) {
            throw wrong(endpoint, "is not of the form host:port: write an IPv6 address in brackets, [::1]:2379");
        }
        String problem = problemOf(host);
        if (problem != null) {
            throw wrong(endpoint, problem + ": " + EXAMPLE);
        }
        if (!port.matches("\\d{1,5}") || Integer.parseInt(port) < 1 || Integer.parseInt(port) > PORT_MAX) {
            throw wrong(
                    endpoint,
                    "has port '" + port + "', which is no number between 1 and " + PORT_MAX + ": write host:port");
        }
        return new Endpoint(host, Integer.parseInt(port), encrypted);
    }

    private static boolean isEncrypted(String endpoint, String scheme) {
        return switch (scheme) {
            case "http", "etcd" -> false;
            case "https", "etcds" -> true;
            case "unix", "unixs" -> throw wrong(endpoint, "is a Unix socket, which is not supported: " + EXAMPLE);
            default -> throw wrong(endpoint, "has a scheme other than http and https: " + EXAMPLE);
        };
    }

    private static String withPort(String host) {
        return host.matches("\\[[0-9A-Fa-f:.]+\\]|[A-Za-z0-9._-]+") ? host + ":2379" : "127.0.0.1:2379, for instance";
    }

    private static IllegalArgumentException wrong(String endpoint, String problem) {
        return new IllegalArgumentException("endpoint '" + endpoint + "' " + problem);
    }

    /**
     * Removes the brackets from an IPv6 address, and decodes the percent sign before its zone, which a URL writes as
     * %25 (RFC 6874).
     */
    private static String unbracketed(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1).replace("%25", "%") : host;
    }

    private static @Nullable String problemOf(String host) {
        if (!host.contains(":")) {
            return NAME.matcher(host).matches() ? null : "has no host that can be a name or an address";
        }
        int zone = host.indexOf('%');
        if (zone >= 0 && !ZONE.matcher(host.substring(zone + 1)).matches()) {
            return "has an IPv6 zone that is none";
        }
        try {
            // This only validates the syntax, because an address in brackets is not looked up in the DNS.
            InetAddress.getByName("[" + (zone < 0 ? host : host.substring(0, zone)) + "]");
            return null;
        } catch (UnknownHostException none) {
            return "has brackets around what is no IPv6 address";
        }
    }

    /** Returns {@code host:port}, with an IPv6 address in brackets. */
    public String hostAndPort() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Returns the URL of this endpoint, {@code http://host:port} or {@code https://host:port}. */
    @Override
    public String toString() {
        return (encrypted ? "https://" : "http://") + hostAndPort();
    }

    /**
     * Returns a builder for a gRPC channel to this endpoint, with gRPC's retries disabled. Keepalive pings make the
     * connection fail within 13 seconds if the server stops responding during a call.
     */
    public ManagedChannelBuilder<?> channelBuilder() {
        NettyChannelBuilder builder = HostResolver.channelTo(this)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .disableRetry();
        int zone = host.indexOf('%');
        if (zone >= 0) {
            // Omit the IPv6 zone from the authority, because it has a meaning only on this machine (RFC 6874 §4).
            builder.overrideAuthority("[" + host.substring(0, zone) + "]:" + port);
        } else if (host.endsWith(".")) {
            // The dot of an absolute name is for the DNS only: SNI and certificates have none (RFC 6066 §3).
            builder.overrideAuthority(host.substring(0, host.length() - 1) + ":" + port);
        }
        return encrypted ? builder.useTransportSecurity() : builder.usePlaintext();
    }
}
