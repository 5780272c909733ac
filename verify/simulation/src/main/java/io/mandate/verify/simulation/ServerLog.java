package io.mandate.verify.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Takes the lines that the server logs in this process. */
final class ServerLog extends AppenderBase<ILoggingEvent> {
    private final Consumer<String> output;

    private ServerLog(Consumer<String> output) {
        this.output = output;
    }

    /** Runs something, and sends to {@code output} what the server logs meanwhile, instead of to the console. */
    static <T> T redirected(Consumer<String> output, Supplier<T> run) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.mandate.server");
        ServerLog log = new ServerLog(output);
        log.start();
        logger.addAppender(log);
        logger.setAdditive(false);
        logger.setLevel(Level.INFO);
        try {
            return run.get();
        } finally {
            logger.setLevel(null);
            logger.setAdditive(true);
            logger.detachAppender(log);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        output.accept((event.getLevel() == Level.INFO ? "" : event.getLevel() + " ") + event.getFormattedMessage());
    }
}
