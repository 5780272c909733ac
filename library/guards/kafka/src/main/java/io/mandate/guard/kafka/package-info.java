/**
 * A guard for Kafka records and consumer offsets. Start with {@link io.mandate.guard.kafka.KafkaGuard}.
 *
 * <p>The guide is docs/library/guards/kafka.md.
 */
@NullMarked
package io.mandate.guard.kafka;

import org.jspecify.annotations.NullMarked;
