/**
 * Runs a Mandate node inside a JVM. Start with {@link io.mandate.server.Node} and
 * {@link io.mandate.server.NodeOptions}.
 */
@NullMarked
package io.mandate.server;

import org.jspecify.annotations.NullMarked;
