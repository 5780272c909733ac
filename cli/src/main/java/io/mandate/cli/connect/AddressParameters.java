package io.mandate.cli.connect;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Parses and formats the query parameters in an address of Mandate or etcd. */
final class AddressParameters {
    private AddressParameters() {}

    /** The decoded parameters of an address that {@link EndpointOptions#parse} has accepted. */
    static Map<String, String> of(String address) {
        Map<String, String> parameters = new LinkedHashMap<>();
        String[] parts = address.split("\\?", 2);
        for (String parameter : parts.length == 1 ? new String[0] : parts[1].split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            parameters.put(pair[0], URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
        }
        return parameters;
    }

    /**
     * Formats the parameters as the query of an address for another process; empty without parameters. File paths are
     * made absolute, because that process may have another working directory.
     */
    static String query(Map<String, String> parameters) {
        return parameters.isEmpty()
                ? ""
                : parameters.entrySet().stream()
                        .map(parameter -> parameter.getKey() + "=" + encoded(parameter.getKey(), parameter.getValue()))
                        .collect(Collectors.joining("&", "?", ""));
    }

    private static String encoded(String name, String value) {
        boolean isFile = !name.equals("user") && !name.equals("insecure-skip-tls-verify");
        String whole = isFile ? Path.of(value).toAbsolutePath().toString() : value;
        return URLEncoder.encode(whole, StandardCharsets.UTF_8).replace("%2F", "/");
    }
}
