package io.mandate.cli.node;

import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.exit.SettingException;
import io.mandate.server.auth.AuthOptions;
import io.mandate.server.tls.KeyFileFaults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings for tokens, passwords and the audit log. */
final class AuthFlags {
    private static final List<String> JWT_OPTIONS = List.of("sign-method", "priv-key", "pub-key", "ttl");

    @Option(
            names = "--auth-token",
            paramLabel = "KIND",
            description = "'simple', or 'jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m' (simple).")
    private String token = "simple";

    @Option(
            names = "--auth-token-ttl",
            paramLabel = "SECONDS",
            converter = DurationConverter.Seconds.class,
            description = "After which a simple token ends if it is not used (${DEFAULT-VALUE}).")
    private long ttlSeconds = AuthOptions.DEFAULT.tokenTtl().toSeconds();

    @Option(
            names = "--bcrypt-cost",
            paramLabel = "N",
            description = "Of new passwords, 4 to 31; each step doubles the time of a login (${DEFAULT-VALUE}).")
    private long bcryptCost = AuthOptions.DEFAULT.bcryptCost();

    @Option(
            names = "--audit-log",
            paramLabel = "FILE",
            description = "Write a line of JSON about each request, into up to 10 files of 100 MiB.")
    private @Nullable Path auditLog;

    AuthOptions toOptions(boolean certificateUsers, Findings findings) {
        int cost = bcryptCost < AuthOptions.BCRYPT_COST_MIN || bcryptCost > AuthOptions.BCRYPT_COST_MAX
                ? findings.replaced(
                        "--bcrypt-cost",
                        Bounds.atLeast("--bcrypt-cost", bcryptCost, 0),
                        AuthOptions.DEFAULT.bcryptCost(),
                        NodeFlags.MEANS_DEFAULT)
                : (int) bcryptCost;
        Duration ttl = Duration.ofSeconds(ttlSeconds(findings));
        if (token.equals("simple")) {
            return new AuthOptions(ttl, null, cost, certificateUsers, auditLog);
        }
        try {
            Map<String, String> given = jwtOptions();
            AuthOptions.Jwt jwt = new AuthOptions.Jwt(
                    given.getOrDefault("sign-method", ""), path(given.get("priv-key")), path(given.get("pub-key")));
            return new AuthOptions(
                    given.containsKey("ttl") ? DurationConverter.parse(given.get("ttl")) : ttl,
                    jwt,
                    cost,
                    certificateUsers,
                    auditLog);
        } catch (IllegalArgumentException wrong) {
            throw new SettingException("--auth-token '" + token + "': " + wrong.getMessage());
        }
    }

    private long ttlSeconds(Findings findings) {
        long secondsMax = AuthOptions.TOKEN_TTL_MAX.toSeconds();
        if (ttlSeconds == 0) {
            return findings.replaced(
                    "--auth-token-ttl", 0, AuthOptions.DEFAULT.tokenTtl().toSeconds(), NodeFlags.MEANS_DEFAULT);
        }
        return ttlSeconds > secondsMax
                ? findings.replaced("--auth-token-ttl", ttlSeconds, secondsMax, "it is more than a year")
                : Bounds.within("--auth-token-ttl", ttlSeconds, 1, secondsMax);
    }

    /** Whether the keys suit the method shows when the node starts. */
    Stream<String> faultsOfFiles() {
        return Stream.of(token.split(" *, *"))
                .filter(part -> part.matches("(priv|pub)-key=.+"))
                .flatMap(part -> KeyFileFaults.ofReading(Path.of(part.split("=", 2)[1])));
    }

    private Map<String, String> jwtOptions() {
        List<String> parts = List.of(token.split(" *, *", -1));
        Map<String, String> given = new HashMap<>();
        parts.stream()
                .map(part -> part.split("=", 2))
                .filter(pair -> pair.length == 2 && JWT_OPTIONS.contains(pair[0]))
                .forEach(pair -> given.put(pair[0], pair[1]));
        if (!parts.get(0).equals("jwt") || given.size() != parts.size() - 1) {
            throw new IllegalArgumentException("write 'simple', or 'jwt' and ',NAME=VALUE' for some of " + JWT_OPTIONS);
        }
        return given;
    }

    private static @Nullable Path path(@Nullable String text) {
        return text == null ? null : Path.of(text);
    }
}
