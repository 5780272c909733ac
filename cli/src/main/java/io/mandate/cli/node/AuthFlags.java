package io.mandate.cli.node;

import io.mandate.cli.arguments.Bounds;
import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.exit.SettingException;
import io.mandate.server.auth.AuthOptions;
import io.mandate.server.tls.KeyFileFaults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings for tokens, passwords and the audit log. */
final class AuthFlags {
    private static final List<String> JWT_OPTIONS = List.of("sign-method", "priv-key", "pub-key", "ttl");

    /** Matches a valid value of {@code --auth-token}: the kind, and then options, none of which may be repeated. */
    private static final String TOKEN = "(simple|jwt)( *, *+([^,=]+)=(?!.*, *\\3=)[^,]*)*";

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
        try {
            Map<String, String> given = tokenOptions();
            boolean isJwt = token.startsWith("jwt");
            given.keySet().stream()
                    .filter(name -> !isJwt || !JWT_OPTIONS.contains(name))
                    .forEach(name -> findings.ignored(name + " of --auth-token", "etcd ignores it too", true));
            return isJwt
                    ? new AuthOptions(
                            given.containsKey("ttl") ? jwtTtl(given.get("ttl"), findings) : ttl,
                            jwt(given),
                            cost,
                            certificateUsers,
                            auditLog)
                    : new AuthOptions(ttl, null, cost, certificateUsers, auditLog);
        } catch (IllegalArgumentException wrong) {
            throw new SettingException("--auth-token '" + token + "': " + wrong.getMessage());
        }
    }

    private static AuthOptions.Jwt jwt(Map<String, String> given) {
        return new AuthOptions.Jwt(
                given.getOrDefault("sign-method", ""), path(given.get("priv-key")), path(given.get("pub-key")));
    }

    private static Duration jwtTtl(String text, Findings findings) {
        Duration ttl = DurationConverter.parse(text);
        return ttl.compareTo(AuthOptions.TOKEN_TTL_MAX) > 0
                ? findings.replaced("ttl of --auth-token", text, AuthOptions.TOKEN_TTL_MAX, "it is more than a year")
                : ttl;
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

    /**
     * Returns the errors of the JWT key files. Each file is first read alone; if all can be read, the keys are checked
     * against the signing method.
     */
    Stream<String> faultsOfFiles() {
        List<String> unreadable = Stream.of(token.split(" *, *"))
                .filter(part -> part.matches("(priv|pub)-key=.+"))
                .flatMap(part -> KeyFileFaults.ofReading(Path.of(part.split("=", 2)[1])))
                .toList();
        return unreadable.isEmpty() && token.startsWith("jwt") && token.matches(TOKEN)
                ? jwt(tokenOptions()).fault().stream()
                : unreadable.stream();
    }

    /** Parses the options in {@code --auth-token}, and omits those with an empty value. */
    private Map<String, String> tokenOptions() {
        List<String[]> pairs = Stream.of(token.split(" *, *", -1))
                .skip(1)
                .map(part -> part.split("=", 2))
                .toList();
        if (!token.matches(TOKEN)) {
            throw new IllegalArgumentException("write 'simple', or 'jwt' and ',NAME=VALUE' for some of " + JWT_OPTIONS);
        }
        Map<String, String> given = new TreeMap<>();
        pairs.stream().filter(pair -> !pair[1].isEmpty()).forEach(pair -> given.put(pair[0], pair[1]));
        return given;
    }

    private static @Nullable Path path(@Nullable String text) {
        return text == null ? null : Path.of(text);
    }
}
