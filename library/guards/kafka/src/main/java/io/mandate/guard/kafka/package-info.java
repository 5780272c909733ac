/**
 * The guard of Kafka's topics and consumed offsets: {@link io.mandate.guard.kafka.KafkaGuard} is where to begin.
 *
 * <p>The guide is docs/library/guards/kafka.md.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.guard.kafka;

import org.jspecify.annotations.NullMarked;
