package io.mandate.cli.environment;

import io.mandate.election.spi.retry.LogText;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the caller's environment variables that the launcher's shell drops because of their names, such as
 * {@code spring.profiles.active}. The launcher packs them into one variable, and not into an argument, which other
 * users could read.
 */
public final class DroppedVariables {
    /** The variable that holds them in Base64, each as NAME=VALUE and a zero byte. */
    private static final String PACKED = "mandate_variables";

    private static final Logger LOG = LoggerFactory.getLogger(DroppedVariables.class);

    private DroppedVariables() {}

    /** Returns the names of the packed variables. Bytes that are not valid UTF-8 are replaced. */
    static Stream<String> names(Map<String, String> environment) {
        byte[] entries = Base64.getMimeDecoder().decode(environment.getOrDefault(PACKED, ""));
        return Stream.of(new String(entries, StandardCharsets.UTF_8).split("\0"))
                .map(entry -> entry.split("=", 2)[0]);
    }

    /** Unpacks the variables into the environment of a process that is about to start. */
    static void restore(Map<String, String> environment) {
        String packed = environment.remove(PACKED);
        if (packed == null) {
            return;
        }
        Charset encoding = Charset.forName(System.getProperty("native.encoding", "UTF-8"));
        String bytes = new String(Base64.getMimeDecoder().decode(packed), StandardCharsets.ISO_8859_1);
        for (String entry : bytes.split("\0", -1)) {
            String text = new String(entry.getBytes(StandardCharsets.ISO_8859_1), encoding);
            String[] variable = text.split("=", 2);
            // Do not set a variable that already has this value: a string may be unable to hold its original bytes.
            if (variable.length < 2 || variable[1].equals(environment.get(variable[0]))) {
                continue;
            }
            if (entry.equals(new String(text.getBytes(encoding), StandardCharsets.ISO_8859_1))) {
                environment.put(variable[0], variable[1]);
            } else {
                LOG.warn("variable-not-passed name={} remedy=\"write it in {}\"", LogText.word(variable[0]), encoding);
            }
        }
    }
}
