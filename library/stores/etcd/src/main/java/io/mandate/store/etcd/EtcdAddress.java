package io.mandate.store.etcd;

import io.mandate.text.TextFile;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses an etcd address, with its query parameters for TLS and credentials, into {@link EtcdOptions}.
 * {@link EtcdOptions#ofAddress} documents the syntax.
 */
final class EtcdAddress {
    private static final String UNVERIFIED = "insecure-skip-tls-verify";
    private static final List<String> PARAMETERS =
            List.of("cacert", "cert", "key", "user", "password-file", UNVERIFIED);

    private static final int PASSWORD_FILE_BYTES_MAX = 1 << 20;

    private EtcdAddress() {}

    static EtcdOptions parse(String address) {
        String[] parts = address.split("\\?", 2);
        Map<String, String> given = new HashMap<>();
        for (String parameter : parts.length == 1 ? new String[0] : parts[1].split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            if (pair.length == 1 || !PARAMETERS.contains(pair[0])) {
                throw new IllegalArgumentException(
                        "'" + pair[0] + "' in the address is not NAME=VALUE with one of " + PARAMETERS);
            }
            given.put(pair[0], URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
        }
        return EtcdOptions.of(List.of(parts[0])).withSecurity(security(given));
    }

    private static EtcdSecurity security(Map<String, String> given) {
        EtcdSecurity security = EtcdSecurity.NONE;
        if (given.containsKey(UNVERIFIED)) {
            if (!"true".equals(given.get(UNVERIFIED)) || given.containsKey("cacert")) {
                throw new IllegalArgumentException(UNVERIFIED
                        + " in the address can only be true, and excludes cacert: to verify the store, remove it");
            }
            security = security.withoutVerification();
        }
        if (given.containsKey("cacert")) {
            security = security.withAuthorities(Path.of(required(given, "cacert")));
        }
        if (given.containsKey("cert") || given.containsKey("key")) {
            security = security.withCertificate(Path.of(required(given, "cert")), Path.of(required(given, "key")));
        }
        if (given.containsKey("user") || given.containsKey("password-file")) {
            String user = required(given, "user");
            Path file = Path.of(required(given, "password-file"));
            security = security.withCredentials(() -> new EtcdCredentials(user, password(file)));
        }
        return security;
    }

    private static String password(Path file) {
        return TextFile.firstLine(file, PASSWORD_FILE_BYTES_MAX);
    }

    private static String required(Map<String, String> given, String name) {
        String value = given.getOrDefault(name, "");
        if (value.isEmpty()) {
            throw new IllegalArgumentException(
                    "the address lacks a value for '" + name + "': cert goes with key, and user with password-file");
        }
        return value;
    }
}
