package io.mandate.spring.boot;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of all {@link LeaderOnly} methods.
 *
 * @param deferReactive Whether a reactive leader-only method is called at each subscription to its result. If not, it
 *     is called at once, a follower throws NotLeaderException, and the result is not kept within the term.
 */
@ConfigurationProperties(prefix = "mandate.methods", ignoreUnknownFields = false)
public record MethodProperties(@DefaultValue("true") boolean deferReactive) {}
