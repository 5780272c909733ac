package io.mandate.cli.supervise;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Describes a helper process that releases the election if the supervisor ({@code mandate run} or {@code mandate lock})
 * is killed. The helper reads the output of the {@link Watchdog}. It is started together with the command, because a
 * JVM takes longer to start and connect than a successor should wait.
 *
 * @param environment in addition to the supervisor's environment
 */
public record Releaser(List<String> command, Map<String, String> environment) {
    /**
     * Waits for the watchdog's report, and returns whether the supervisor and its command are gone. The helper process
     * calls this.
     */
    public static boolean awaitGone(InputStream watchdog) throws IOException {
        return "gone".equals(new BufferedReader(new InputStreamReader(watchdog, StandardCharsets.US_ASCII)).readLine());
    }
}
