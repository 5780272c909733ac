package io.mandate.server.meter;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Spells gRPC status codes as Go does, because etcd's metrics and errors use those names. */
public final class GoNames {
    private GoNames() {}

    /** {@code NotFound} for {@code NOT_FOUND}. */
    public static String of(String code) {
        return switch (code) {
            case "OK" -> code;
            case "CANCELLED" -> "Canceled";
            default ->
                Stream.of(code.split("_", -1))
                        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining());
        };
    }
}
