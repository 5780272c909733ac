/** Calls to other services that follow a transaction: {@link io.mandate.outbox.Outbox} is where to begin. */
@NullMarked
package io.mandate.outbox;

import org.jspecify.annotations.NullMarked;
