/**
 * Virtual time for deterministic tests: one timeline, and simulated processes that have their own clocks and can be
 * paused and suspended.
 */
@NullMarked
package io.mandate.testkit.time;

import org.jspecify.annotations.NullMarked;
