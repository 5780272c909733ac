package io.mandate.store.cassandra;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** What is logged about the settings of nodes while this is open. Thread-safe. */
final class SettingsLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(Durability.class.getPackageName());

    final List<String> lines = new CopyOnWriteArrayList<>();

    SettingsLog() {
        start();
        LOGGER.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getFormattedMessage());
    }

    @Override
    public void close() {
        LOGGER.detachAppender(this);
    }
}
