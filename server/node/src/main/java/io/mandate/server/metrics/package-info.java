/** Which figures of a node, its process and its JVM are served at {@code /metrics}, and under which names. */
@NullMarked
package io.mandate.server.metrics;

import org.jspecify.annotations.NullMarked;
