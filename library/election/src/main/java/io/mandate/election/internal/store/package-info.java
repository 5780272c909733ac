/** Decorators of a store, which validate an adapter's answers, and batch, prioritise and throttle requests. */
@NullMarked
package io.mandate.election.internal.store;

import org.jspecify.annotations.NullMarked;
