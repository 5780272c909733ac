package io.mandate.cli.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.mandate.cli.exit.SettingException;
import java.util.List;
import java.util.Locale;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The option {@code --log-level} of commands that run a node. */
final class LogLevel {
    private static final List<String> LEVELS = List.of("debug", "info", "warn", "error");

    /** The levels of etcd above "error", which are accepted and treated as "error". */
    private static final List<String> ABOVE_ERROR = List.of("dpanic", "panic", "fatal");

    @Option(
            names = "--log-level",
            paramLabel = "debug|info|warn|error",
            description = "Least severe level that is logged (${DEFAULT-VALUE}).")
    private String level;

    LogLevel(String level) {
        this.level = level;
    }

    /** Sets the level of this process. */
    void apply() {
        ((Logger) LoggerFactory.getLogger("io.mandate")).setLevel(level());
    }

    Level level() {
        String word = level.toLowerCase(Locale.ROOT).replace("warning", "warn");
        if (ABOVE_ERROR.contains(word)) {
            return Level.ERROR;
        }
        if (!LEVELS.contains(word)) {
            throw new SettingException("--log-level '" + level + "' must be one of " + String.join(", ", LEVELS));
        }
        return Level.toLevel(word);
    }
}
