package io.mandate.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoggingTest {
    @ParameterizedTest
    @CsvSource({"INFO, io.mandate.server.Node, false", "WARN, mandate, false", "ERROR, io.mandate.A$B, true"})
    void aLineIsWhatLogbacksPatternGives(String level, String logger, boolean failed) {
        LoggerContext logging = new LoggerContext();
        PatternLayout pattern = new PatternLayout();
        pattern.setContext(logging);
        pattern.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %msg%n");
        pattern.start();
        LoggingEvent event = new LoggingEvent(
                "",
                logging.getLogger(logger),
                Level.valueOf(level),
                "stopped name={}",
                failed ? new IllegalStateException("outer", new IOException("inner")) : null,
                new Object[] {"n1"});

        assertThat(new Logging.Lines().doLayout(event)).isEqualTo(pattern.doLayout(event));
    }
}
