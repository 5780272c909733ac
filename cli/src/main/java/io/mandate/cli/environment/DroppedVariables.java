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
 * The caller's variables that the launcher's shell does not pass on, such as {@code spring.profiles.active}. The
 * launcher packs them into one variable, and not into an argument, which other users could read.
 */
public final class DroppedVariables {
    /** In Base64, NAME=VALUE and a zero byte for each. */
    private static final String PACKED = "mandate_variables";

    private static final Logger LOG = LoggerFactory.getLogger(DroppedVariables.class);

    private DroppedVariables() {}

    /** Their names; bytes that are no UTF-8 are replaced. */
    static Stream<String> names(Map<String, String> environment) {
        byte[] entries = Base64.getMimeDecoder().decode(environment.getOrDefault(PACKED, ""));
        return Stream.of(new String(entries, StandardCharsets.UTF_8).split("\0"))
                .map(entry -> entry.split("=", 2)[0]);
    }

    /** Unpacks them in the environment of a process that is about to start. */
    public static void restore(Map<String, String> environment) {
        String packed = environment.remove(PACKED);
        if (packed == null) {
            return;
        }
        Charset encoding = Charset.forName(System.getProperty("native.encoding", "UTF-8"));
        String bytes = new String(Base64.getMimeDecoder().decode(packed), StandardCharsets.ISO_8859_1);
        for (String entry : bytes.split("\0", -1)) {
            String text = new String(entry.getBytes(StandardCharsets.ISO_8859_1), encoding);
            String[] variable = text.split("=", 2);
            // What is there already keeps its bytes, which a string may be unable to hold.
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
