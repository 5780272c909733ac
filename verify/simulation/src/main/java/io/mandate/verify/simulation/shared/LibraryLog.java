package io.mandate.verify.simulation.shared;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/** Takes what is logged on the thread of a simulation, whatever the loggers' levels. Other threads log as ever. */
@SuppressWarnings("LockOnNonEnclosingClassLiteral") // SLF4J has no other way to await its initialisation.
final class LibraryLog extends TurboFilter {
    /** Receives warnings and errors. */
    interface Reader {
        /**
         * Takes one line.
         *
         * @param format the message without its arguments, which begins with the name of the event
         * @param line makes the whole message
         */
        void logged(boolean error, String format, Supplier<String> line);
    }

    private static final ThreadLocal<@Nullable Reader> READER = new ThreadLocal<>();

    static {
        // A thread that initialises SLF4J holds this lock, and other threads get a substitute factory meanwhile.
        synchronized (LoggerFactory.class) {
            ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new LibraryLog());
        }
    }

    private LibraryLog() {}

    /** Runs something, and sends to a reader what this thread logs meanwhile, instead of to the console. */
    static void redirected(Reader reader, Runnable run) {
        READER.set(reader);
        try {
            run.run();
        } finally {
            READER.remove();
        }
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        Reader reader = READER.get();
        // Without a format, the caller only asks whether the level is enabled.
        if (reader == null || format == null) {
            return FilterReply.NEUTRAL;
        }
        if (level.isGreaterOrEqual(Level.WARN)) {
            reader.logged(level.isGreaterOrEqual(Level.ERROR), format, () -> {
                FormattingTuple line = MessageFormatter.arrayFormat(format, arguments);
                Throwable cause = thrown == null ? line.getThrowable() : thrown;
                return line.getMessage() + (cause == null ? "" : " " + Violations.describe(cause));
            });
        }
        return FilterReply.DENY;
    }
}
