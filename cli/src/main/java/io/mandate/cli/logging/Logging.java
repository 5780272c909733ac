package io.mandate.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback, unless the system property {@code logback.configurationFile} names a file. The configuration is
 * in code, because reading XML would take a tenth of a node's start time.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class Logging extends ContextAwareBase implements Configurator {
    private static volatile boolean json;

    /** Turns logging off, for commands that report everything themselves. */
    public static void silence() {
        LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
        logging.getLoggerList().forEach(logger -> logger.setLevel(Level.OFF));
        logging.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
    }

    /** Makes each line an object of JSON, with the field names of etcd's log. */
    public static void asJson() {
        json = true;
    }

    /**
     * Formats a line that bypasses the loggers, and so is printed at every log level. The line is JSON if the log is
     * JSON, and otherwise the prefix followed by the message.
     */
    public static String line(String level, String prefix, String message) {
        return json ? fields(level, Instant.now(), "mandate", message).toString() : prefix + message;
    }

    private static JsonObject fields(String level, Instant time, String logger, String message) {
        JsonObject line = new JsonObject();
        line.addProperty("level", level);
        line.addProperty("ts", time.toString());
        line.addProperty("logger", logger);
        line.addProperty("msg", message);
        return line;
    }

    private static String jsonOf(ILoggingEvent event) {
        String level = event.getLevel().toString().toLowerCase(Locale.ROOT);
        JsonObject line = fields(level, event.getInstant(), event.getLoggerName(), event.getFormattedMessage());
        if (event.getThrowableProxy() != null) {
            line.addProperty("stacktrace", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        return line + "\n";
    }

    @Override
    public ExecutionStatus configure(LoggerContext logging) {
        if (System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(logging);
        encoder.setLayout(new Lines());
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.start();
        // Standard output belongs to commands; nodes log to standard error.
        ConsoleAppender<ILoggingEvent> standardError = new ConsoleAppender<>();
        standardError.setContext(logging);
        standardError.setName("STDERR");
        standardError.setTarget("System.err");
        standardError.setEncoder(encoder);
        standardError.start();
        ch.qos.logback.classic.Logger root = logging.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(standardError);
        // Libraries such as gRPC and Netty log errors only.
        root.setLevel(Level.ERROR);
        logging.getLogger("io.mandate").setLevel(Level.INFO);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** The layout of log lines. Logback's PatternLayout would load 150 classes for this one format. Thread-safe. */
    static final class Lines extends LayoutBase<ILoggingEvent> {
        private static final int LEVEL_WIDTH = 5;

        /** Holds the time format, so that it is built only for the first line: most commands log nothing. */
        private static final class Time {
            static final DateTimeFormatter FORMAT =
                    DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

            private Time() {}
        }

        @Override
        public String doLayout(ILoggingEvent event) {
            if (json) {
                return jsonOf(event);
            }
            String level = event.getLevel().toString();
            String logger = event.getLoggerName();
            String line = Time.FORMAT.format(event.getInstant().atZone(ZoneId.systemDefault())) + " " + level
                    + " ".repeat(1 + LEVEL_WIDTH - level.length()) + logger.substring(logger.lastIndexOf('.') + 1)
                    + " " + event.getFormattedMessage() + System.lineSeparator();
            return event.getThrowableProxy() == null
                    ? line
                    : line + ThrowableProxyUtil.asString(event.getThrowableProxy());
        }
    }
}
