package io.mandate.outbox.internal.spring;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings of the outbox.
 *
 * @param deliver Whether this instance delivers messages. If not, it only sends them.
 * @param lease How long a dead or frozen instance keeps its messages.
 * @param keysKept How long a key drops further messages after its own was due.
 * @param drainTimeout How long a shutdown lets calls finish before it interrupts them.
 * @param createTable Whether to create the table 'mandate_outbox' if it is missing.
 */
@ConfigurationProperties(prefix = "mandate.outbox", ignoreUnknownFields = false)
record OutboxProperties(
        @DefaultValue("true") boolean deliver,
        @DefaultValue("30s") Duration lease,
        @DefaultValue("7d") Duration keysKept,
        @DefaultValue("25s") Duration drainTimeout,
        @DefaultValue("true") boolean createTable) {}
