package io.mandate.cli.supervise;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * A process that gives up the election for a supervisor that was killed. It reads what the {@link Watchdog} prints. It
 * starts with the command, because a JVM takes longer to start and connect than a successor should wait.
 *
 * @param environment in addition to the supervisor's environment
 */
public record Releaser(List<String> command, Map<String, String> environment) {
    /** In that process: waits for the watchdog, and returns whether the supervisor and its command are gone. */
    public static boolean awaitGone(InputStream watchdog) throws IOException {
        return "gone".equals(new BufferedReader(new InputStreamReader(watchdog, StandardCharsets.US_ASCII)).readLine());
    }
}
