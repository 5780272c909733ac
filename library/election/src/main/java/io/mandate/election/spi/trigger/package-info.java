/** What a framework supplies for a job whose times it computes itself. */
@NullMarked
package io.mandate.election.spi.trigger;

import org.jspecify.annotations.NullMarked;
