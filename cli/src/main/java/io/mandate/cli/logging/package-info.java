/** The configuration of logging, and a log that never blocks its writers. */
@NullMarked
package io.mandate.cli.logging;

import org.jspecify.annotations.NullMarked;
