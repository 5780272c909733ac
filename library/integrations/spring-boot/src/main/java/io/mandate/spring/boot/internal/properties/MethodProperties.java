package io.mandate.spring.boot.internal.properties;

import io.mandate.spring.boot.LeaderOnly;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code mandate.methods.*}, which apply to all {@link LeaderOnly} methods.
 *
 * @param deferReactive Whether a reactive leader-only method is called at each subscription to its result. If false,
 *     the method is called at once, a follower throws NotLeaderException, and the result is neither awaited by a
 *     hand-over nor cancelled when the term ends.
 * @apiNote For applications.
 */
@ConfigurationProperties(prefix = "mandate.methods", ignoreUnknownFields = false)
public record MethodProperties(@DefaultValue("true") boolean deferReactive) {}
